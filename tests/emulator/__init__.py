"""Tests that deploy to an emulator. As a package, it comes before the module `emulator` of infra/local."""
