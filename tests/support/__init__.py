"""What the tests of several folders share. The older scripts have their own library in `serve`."""
