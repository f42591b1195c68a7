"""The parts of corruption_sweep_test.py."""
