"""What pytest needs to know about this repository. .pytest.ini loads it, so plain `pytest` has it too."""

pytest_plugins = [f"runner.plugin.{name}" for name in ("isolation", "needs", "selection", "progress", "resume")]
