//! Names the Lambda function that serves a failed request of `registrar doctor`. Each has its own code, role and log,
//! so it is the place to look at.

use http::Method;

/// One of the Lambda functions that `template.yaml` deploys.
#[derive(Clone, Copy, Debug)]
pub(super) enum StackFunction {
    Read,
    Write,
    Codec,
    Ui,
    Changes,
}

impl StackFunction {
    /// Returns the Lambda function to which `template.yaml` routes a request. It knows only the API requests that the
    /// checks send.
    pub(super) fn serving(method: &Method, target: &str) -> Self {
        let path = target.split_once('?').map_or(target, |(path, _)| path);
        let segments: Vec<_> = path.split('/').skip(1).collect();
        let (["contexts", _, route @ ..] | route) = &segments[..];
        match (method.as_str(), route) {
            ("POST", ["x", "encode" | "decode"]) => Self::Codec,
            ("GET", _) | ("POST", ["subjects", _] | ["subjects", _, "validate"] | ["compatibility", ..]) => Self::Read,
            _ => Self::Write,
        }
    }

    pub(super) fn description(self) -> &'static str {
        match self {
            Self::Read => "the read function (ReadFunction)",
            Self::Write => "the write function (WriteFunction)",
            Self::Codec => "the codec function (CodecFunction)",
            Self::Ui => "the function of the web UI (UiFunction)",
            Self::Changes => "the changes function (ChangesFunction)",
        }
    }
}
