"""Base classes of unittest cases."""
