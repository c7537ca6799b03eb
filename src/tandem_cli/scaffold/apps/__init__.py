"""`tandem new --app`: project.py collects the signs of a project, and the other modules turn them into keys."""
