"""The program behind `tests/run`, and the plugin that connects pytest to it."""
