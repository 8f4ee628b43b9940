//! A bound on the depth of a policy. Cedar's parser recurses, and an overflow of the stack would end the process.

/// The most opening brackets, `if`s and characters of chainable operators, such as `.` and `&`, that one Cedar policy
/// may have. Each adds at most one level of nesting, so this bounds the parser's recursion.
const MAX_PARTS: usize = 500;
/// The size of the stack on which Cedar policies are parsed, and on which deeply nested ones are evaluated. It suffices
/// for `MAX_PARTS` levels of nesting, even without optimization. Only the part that is used takes memory.
pub(crate) const STACK_BYTES: usize = 128 << 20;

/// Refuses a Cedar text in which one policy has more than `MAX_PARTS` brackets and operators, since such a policy may
/// be nested deeply enough to overflow the stack.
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
