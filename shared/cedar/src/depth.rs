//! A bound on the depth of a policy. Cedar's parser recurses, and an overflow of the stack would end the process.

/// Most brackets, operator characters and `if`s of one policy. Each adds at most one level.
const MAX_PARTS: usize = 500;
/// The size of the stack on which policies are parsed, and on which deep ones are evaluated. It suffices for
/// `MAX_PARTS` levels, even without optimization. Only the part that is used takes memory.
pub(crate) const STACK_BYTES: usize = 128 << 20;

/// Refuses a text with a policy that may be too deep.
pub(crate) fn check(text: &str) -> Result<(), String> {
    let mut bytes = text.bytes().peekable();
    let mut parts = 0;
    let mut policy = 1;
    while let Some(byte) = bytes.next() {
        match (byte, bytes.peek()) {
            (b'"', _) => {
                while bytes.find(|byte| matches!(byte, b'"' | b'\\')) == Some(b'\\') {
                    bytes.next();
                }
            }
            (b'/', Some(b'/')) => while bytes.next_if(|byte| !matches!(byte, b'\n' | b'\r')).is_some() {},
            (b';', _) => (parts, policy) = (0, policy + 1),
            (b'(' | b'[' | b'{' | b'.' | b'!' | b'-' | b'+' | b'*' | b'&' | b'|', _) | (b'i', Some(b'f')) => parts += 1,
            _ => {}
        }
        if parts > MAX_PARTS {
            return Err(format!("policy {policy} has more than {MAX_PARTS} brackets and operators; split it"));
        }
    }
    Ok(())
}
