//! The authorization code flow.

mod refusals;
mod requests;
mod scene;
mod settings;
