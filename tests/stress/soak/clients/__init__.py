"""The clients. They pass what they see to the checks."""
