//! Parses the header `traceparent` (W3C Trace Context §3.2), and samples the requests to trace.

/// The ids of a span, of its trace, and of its parent span if it has one.
#[derive(Clone, Copy, Debug)]
pub(super) struct SpanIds {
    trace: u128,
    pub(super) parent: Option<u64>,
    pub(super) own: u64,
}

impl SpanIds {
    pub(super) fn trace_id(self) -> String {
        format!("{:032x}", self.trace)
    }
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Sampler {
    /// Whether a caller's `traceparent` header decides whether its request is sampled.
    pub(super) follows_parent: bool,
    /// The fraction of traces that is sampled where no parent decides, from 0 to 1.
    pub(super) ratio: f64,
}

impl Sampler {
    /// Decides whether a request is traced, and if so returns the ids of its span. Without a valid `traceparent`
    /// header, the span begins a new trace.
    pub(super) fn sample(self, traceparent: Option<&str>) -> Option<SpanIds> {
        let parent = traceparent.and_then(Parent::parse);
        let trace = parent.map_or_else(|| fastrand::u128(1..), |parent| parent.trace);

        // The last seven bytes of an id are random, so all instances decide alike.
        let [.., a, b, c, d, _, _, _] = trace.to_be_bytes();
        let is_drawn = f64::from(u32::from_be_bytes([a, b, c, d])) < self.ratio * 2_f64.powi(32);
        let is_sampled = match parent {
            Some(parent) if self.follows_parent => parent.is_sampled,
            _ => is_drawn,
        };
        is_sampled.then(|| SpanIds { trace, parent: parent.map(|parent| parent.span), own: fastrand::u64(1..) })
    }
}

#[derive(Clone, Copy)]
struct Parent {
    trace: u128,
    span: u64,
    is_sampled: bool,
}

impl Parent {
    fn parse(header: &str) -> Option<Self> {
        let mut fields = header.split('-');
        let mut hex = |digits| {
            let is_hex = |field: &&str| field.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'));
            u128::from_str_radix(fields.next().filter(|field| field.len() == digits).filter(is_hex)?, 16).ok()
        };
        let version = hex(2)?;
        let trace = hex(32)?;
        let span = u64::try_from(hex(16)?).ok()?;
        let flags = hex(2)?;
        // Later versions may have more fields.
        let is_valid = version != 0xff && trace != 0 && span != 0 && (version > 0 || fields.next().is_none());
        is_valid.then_some(Self { trace, span, is_sampled: flags & 1 == 1 })
    }
}
