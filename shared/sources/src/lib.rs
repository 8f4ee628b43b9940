//! Schema files as teams keep them.
