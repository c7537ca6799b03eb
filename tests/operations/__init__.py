"""What operators do with a deployed platform."""
