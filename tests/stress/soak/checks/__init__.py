"""The checks of the data and of the reports. Each raises a Violation."""
