//! Serves the web UI's style sheet, scripts and icon, which are compiled into the program.

use crate::response::protected;
use crate::site::Site;
use bytes::Bytes;
use http::{Response, StatusCode};
use xxhash_rust::xxh3::xxh3_64;

const JAVASCRIPT: &str = "text/javascript; charset=utf-8";

pub(crate) struct Asset {
    name: &'static str,
    media_type: &'static str,
    text: &'static str,
}

pub(crate) const STYLE: Asset =
    Asset { name: "style.css", media_type: "text/css; charset=utf-8", text: include_str!("../assets/style.css") };
/// The scripts, in the order in which they run.
pub(crate) const SCRIPTS: [Asset; 3] = [
    Asset { name: "script.js", media_type: JAVASCRIPT, text: include_str!("../assets/script.js") },
    Asset { name: "fields.js", media_type: JAVASCRIPT, text: include_str!("../assets/fields.js") },
    Asset { name: "editor.js", media_type: JAVASCRIPT, text: include_str!("../assets/editor.js") },
];
pub(crate) const ICON: Asset =
    Asset { name: "icon.svg", media_type: "image/svg+xml", text: include_str!("../assets/icon.svg") };

impl Asset {
    /// Returns the asset's URL. It has a hash of the content, so a browser may cache the asset without asking again.
    pub(crate) fn address(&self, site: &Site) -> String {
        format!("{}/assets/{}?{}", site.root, self.name, self.query())
    }

    fn query(&self) -> String {
        format!("v={:x}", xxh3_64(self.text.as_bytes()))
    }
}

/// Responds with the style sheet, script or icon of this file name, or returns `None` if there is none. The response
/// may be cached for a year only if the query has the asset's hash, because during an update a request for another
/// release's asset may arrive here.
pub(crate) fn respond(name: &str, query: Option<&str>) -> Option<Response<Bytes>> {
    let asset = [STYLE, ICON].into_iter().chain(SCRIPTS).find(|asset| asset.name == name)?;
    let caching = if query == Some(&asset.query()) { "public, max-age=31536000, immutable" } else { "no-cache" };
    Some(protected(StatusCode::OK, asset.media_type, caching, Bytes::from_static(asset.text.as_bytes())))
}
