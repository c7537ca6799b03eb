"""How a command runs a playbook."""
