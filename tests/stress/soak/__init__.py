"""The soak test: a production cluster under faults. run.py is the program."""
