//! Encodes a JSON value directly as an Avro message.

use super::decimal::Decimal;
use super::plan::{CompiledSchema, Field, Record, Type, TypeId, TypeKind, Union};
use super::time::Time;
use super::wire::{put_long, put_size, put_sized};
use crate::error::{Cause, CodecError, Result};
use crate::limits::ValueCounter;
use crate::options::AvroJson;
use crate::text::{Digits, Json, Member, nearest};
use registrar_model::Guid;
use std::collections::BTreeMap;

/// Searching this many union branches or record fields counts as one value towards `MAX_VALUES`, the limit on the
/// values in a message.
const BRANCHES_PER_VALUE: usize = 16;

/// Which JSON form of Avro the encoder expects as input. The forms differ in how they write unions and decimals.
#[derive(Clone, Copy, PartialEq, Eq)]
enum JsonForm {
    /// The user has chosen no form. Input is read in the plain form, but a union wrapper such as `{"int": 1}` is
    /// refused if it would encode to other bytes in the standard form.
    Unchosen,
    Plain,
    Standard,
    /// The form of a field's default: unions are not wrapped, and decimals are bytes.
    Default,
}

pub(super) struct Encoder<'a> {
    plan: &'a CompiledSchema,
    form: JsonForm,
    pub(super) out: Vec<u8>,
    tally: ValueCounter,
    /// Counts the JSON values that are encoded a second time, in Avro's standard JSON form, to compare the two forms.
    /// They are counted apart, so that they do not use up the message's own limit on values.
    other_tally: ValueCounter,
    /// While the branches of a union are compared, a score for how much the current branch has rounded the value's
    /// numbers. At other times it is `None`.
    rounding_loss: Option<usize>,
    /// A cache of the union branches that [`Self::least_rounding_branch`] has chosen, by the addresses of the union and
    /// the value. Without it, each level of nested unions would double the work.
    winners: BTreeMap<(usize, usize), usize>,
    /// Whether a string was read as the raw bytes of a decimal, although it looks like a typed amount such as `12,50`.
    has_hand_typed_bytes: bool,
}

impl<'a> Encoder<'a> {
    pub(super) fn new(plan: &'a CompiledSchema, chosen: Option<AvroJson>) -> Self {
        let form = match chosen {
            None => JsonForm::Unchosen,
            Some(AvroJson::Plain) => JsonForm::Plain,
            Some(AvroJson::Standard) => JsonForm::Standard,
        };
        let tally = ValueCounter::default();
        let other_tally = ValueCounter::default();
        Self {
            plan,
            form,
            out: Vec::with_capacity(128),
            tally,
            other_tally,
            rounding_loss: None,
            winners: BTreeMap::new(),
            has_hand_typed_bytes: false,
        }
    }

    pub(super) fn value(&mut self, of: TypeId, value: &Json<'_>, depth: usize) -> Result<()> {
        let of = &self.plan.types[of];
        if let TypeKind::Union(union) = &of.shape {
            return self.union(union, value, depth);
        }
        self.tally.count(value.own_bytes(), depth)?;
        match (&of.shape, value) {
            (TypeKind::Record(record), Json::Object(members)) => self.record(&of.name, record, members, depth + 1),
            (TypeKind::Array(item), Json::Array(items)) => self.array(*item, items, depth + 1),
            (TypeKind::Map(item), Json::Object(members)) => self.map(*item, members, depth + 1),
            (TypeKind::Bytes(size, decimal), _) => self.bytes(of, *size, *decimal, value),
            (shape, _) => self.scalar(shape, value).ok_or_else(|| match shape {
                TypeKind::Int(Some(time)) | TypeKind::Long(Some(time)) if value.as_str().is_some() => {
                    value.is_not(&time.expected())
                }
                _ => value.is_not(&of.name),
            }),
        }
    }

    fn scalar(&mut self, shape: &TypeKind, value: &Json<'_>) -> Option<()> {
        if let Some(loss) = &mut self.rounding_loss
            && self.form != JsonForm::Default
        {
            *loss += rounding(shape, value);
        }
        let out = &mut self.out;
        match (shape, value) {
            (TypeKind::Null, Json::Null) => {}
            (TypeKind::Boolean, Json::Bool(flag)) => out.push(u8::from(*flag)),
            (TypeKind::Int(time), _) => put_long(out, i32::try_from(whole(value, *time)?).ok()?.into()),
            (TypeKind::Long(time), _) => put_long(out, whole(value, *time)?),
            (TypeKind::Float, _) => out.extend_from_slice(&nearest::<f32>(value)?.to_le_bytes()),
            (TypeKind::Double, _) => out.extend_from_slice(&nearest::<f64>(value)?.to_le_bytes()),
            (TypeKind::String, Json::String(text)) => put_sized(out, text.as_bytes()),
            (TypeKind::Enum(known), Json::String(symbol)) => put_size(out, *known.positions.get(&**symbol)?),
            _ => return None,
        }
        Some(())
    }

    /// Writes a value of the type `bytes`, or of `fixed` if there is a `fixed_size`. In JSON it is a string with one
    /// character for each byte, or the digits of a `decimal`.
    fn bytes(
        &mut self,
        avro_type: &Type,
        fixed_size: Option<usize>,
        decimal: Option<Decimal>,
        value: &Json<'_>,
    ) -> Result<()> {
        self.tally.text(decimal.map_or(0, |decimal| fixed_size.unwrap_or(decimal.precision)))?;

        // Only the plain form writes a decimal as digits. The other forms give its bytes.
        let plain_decimal = if matches!(self.form, JsonForm::Unchosen | JsonForm::Plain) { decimal } else { None };
        let bytes = match (plain_decimal, value) {
            (Some(_), Json::Number(number)) if number.is_rounded => {
                return Err(CodecError::new("a decimal of more than 15 digits must be a string, or be given as text"));
            }
            (Some(decimal), Json::Number(number)) => decimal.parse(&number.text, fixed_size)?,
            (Some(decimal), Json::String(text)) => decimal
                .parse(text, fixed_size)
                .map_err(|error| self.with_standard_form_hint(error, decimal, text, fixed_size))?,
            _ => self.bytes_of_string(avro_type, fixed_size, value)?,
        };

        if let (Some(decimal), JsonForm::Standard) = (decimal, self.form) {
            decimal.check(&bytes)?;
            self.has_hand_typed_bytes |= value.as_str().is_some_and(looks_hand_typed);
        }

        if fixed_size.is_none() {
            put_size(&mut self.out, bytes.len());
        }
        self.out.extend_from_slice(&bytes);
        Ok(())
    }

    /// Reads a JSON string with one character for each byte. It must have the `fixed_size`, if there is one, except
    /// that a field's default which is too short is padded with zeros.
    fn bytes_of_string(&mut self, avro_type: &Type, fixed_size: Option<usize>, value: &Json<'_>) -> Result<Vec<u8>> {
        let wrong_value = || value.is_not(&avro_type.name);
        let text = value.as_str().ok_or_else(wrong_value)?;

        if avro_type.is_uuid
            && matches!(self.form, JsonForm::Unchosen | JsonForm::Plain)
            && let Some(Guid(bytes)) = Guid::parse(text)
        {
            return Ok(bytes.to_vec());
        }

        // Java fills a short default up with zeros.
        if self.form == JsonForm::Default
            && let Some(size) = fixed_size
            && text.chars().count() < size
        {
            self.tally.text(size)?;
            let mut bytes = latin1(text).ok_or_else(wrong_value)?;
            bytes.resize(size, 0);
            return Ok(bytes);
        }

        match latin1(text) {
            Some(bytes) if fixed_size.is_none_or(|size| size == bytes.len()) => Ok(bytes),
            _ => Err(wrong_value()),
        }
    }

    /// Adds to the `error` for an invalid decimal a remark that `text` is valid in Avro's standard JSON form, if it is.
    /// The remark is left out if the user has chosen a form, or if `text` looks like a mistyped amount such as `12,50`.
    #[cold]
    fn with_standard_form_hint(
        &self,
        error: CodecError,
        decimal: Decimal,
        text: &str,
        size: Option<usize>,
    ) -> CodecError {
        let fits = |bytes: Vec<u8>| size.is_none_or(|size| size == bytes.len()) && decimal.check(&bytes).is_ok();
        let is_open =
            self.form == JsonForm::Unchosen && (1..=size.unwrap_or(decimal.precision) * 2).contains(&text.len());
        if is_open && !looks_hand_typed(text) && latin1(text).is_some_and(fits) {
            return error.prefixed("the value fits only in Avro's standard JSON form").caused(Cause::DecimalBytes);
        }
        error
    }

    fn array(&mut self, of: TypeId, items: &[Json<'_>], depth: usize) -> Result<()> {
        if !items.is_empty() {
            put_size(&mut self.out, items.len());
        }
        for (index, item) in items.iter().enumerate() {
            self.value(of, item, depth).map_err(|error| error.within(&index.to_string()))?;
        }
        self.out.push(0);
        Ok(())
    }

    /// Writes a map with its keys sorted, so that equal maps give equal bytes and land in one partition.
    fn map(&mut self, of: TypeId, members: &[Member<'_>], depth: usize) -> Result<()> {
        let mut sorted: Vec<_> = members.iter().collect();
        sorted.sort_unstable_by_key(|member| &member.0);
        if !sorted.is_empty() {
            put_size(&mut self.out, sorted.len());
        }
        for (key, value) in sorted {
            put_sized(&mut self.out, key.as_bytes());
            self.value(of, value, depth).map_err(|error| error.within(key))?;
        }
        self.out.push(0);
        Ok(())
    }

    fn record(&mut self, name: &str, record: &Record, members: &[Member<'_>], depth: usize) -> Result<()> {
        let is_in_order = members.len() <= record.fields.len()
            && members.iter().zip(&record.fields).all(|((name, _), field)| *name == field.name);
        let mut placed = Vec::new();
        if !is_in_order {
            self.tally.add(members.len() / BRANCHES_PER_VALUE + record.fields.len() / BRANCHES_PER_VALUE)?;
            placed.resize(record.fields.len(), None);
            for (key, value) in members {
                let unknown = || CodecError::new(format_args!("{name} has no such field")).within(key);
                placed[*record.positions.get(&**key).ok_or_else(unknown)?] = Some(value);
            }
        }
        for (at, field) in record.fields.iter().enumerate() {
            let given = if is_in_order { members.get(at).map(|(_, value)| value) } else { placed[at] };
            let written = match given {
                Some(value) => self.value(field.of, value, depth),
                None => self.default(field, depth),
            };
            written.map_err(|error| error.within(&field.name))?;
        }
        Ok(())
    }

    pub(super) fn default(&mut self, field: &Field, depth: usize) -> Result<()> {
        let value = field.default.as_ref().ok_or_else(|| CodecError::new("a field without a default is missing"))?;
        self.tally.text(field.name.len())?;
        self.in_form(JsonForm::Default, |encoder| encoder.value(field.of, value, depth))
    }

    fn in_form<T>(&mut self, form: JsonForm, work: impl FnOnce(&mut Self) -> T) -> T {
        let outer = std::mem::replace(&mut self.form, form);
        let result = work(self);
        self.form = outer;
        result
    }

    /// Writes `value` in the first branch of `union` that accepts it. An object such as `{"int": 1}` is tried both as a
    /// wrapper that names its branch, and as a plain value.
    ///
    /// If every try fails, the error says that Avro's standard JSON form is needed, if that would help. Otherwise it is
    /// the error from deepest in the value or, if it is unclear which branch was meant, a list of the branches.
    fn union(&mut self, union: &Union, value: &Json<'_>, depth: usize) -> Result<()> {
        self.tally.add(union.branches.len() / BRANCHES_PER_VALUE)?;
        let plan = self.plan;
        let form = self.form;
        let start = self.out.len();
        let loss_at_start = self.rounding_loss;
        let wrapper_reading = read_as_wrapper(plan, union, value);

        let mut deepest_error = None;
        for (index, content) in readings_in_order(plan, union, value, wrapper_reading, form) {
            let is_plain = std::ptr::eq(content, value);
            let is_plain_object = is_plain && !value.members().is_empty();
            let result = if is_plain_object && ranks_readings(union, form) {
                self.least_rounding_branch(union, index, value, depth)
            } else {
                self.branch(union, (index, content), depth)
            };

            match result {
                Ok(()) => return self.check_forms_agree(union, wrapper_reading, is_plain, start, depth),
                Err(error) if self.tally.is_over() || error.is_undecided() => return Err(error),
                Err(error) => keep_deeper_error(&mut deepest_error, error, is_plain),
            }

            // Undo the failed attempt.
            self.out.truncate(start);
            self.rounding_loss = loss_at_start;
        }

        if self.would_standard_form_help(union, wrapper_reading, depth)? {
            return Err(CodecError::new("the value fits only in Avro's standard JSON form").caused(Cause::AvroJson));
        }
        let is_branch_known = !union.is_choice || wrapper_reading.is_some();
        match deepest_error {
            Some(error) if is_branch_known || error.depth() > 0 => Err(error),
            _ => Err(self.no_branch_fits(union, value)),
        }
    }

    /// Returns whether a union wrapper such as `{"int": 1}`, which could not be encoded, is valid in Avro's standard
    /// JSON form. It is false if the user has chosen a form, or if a decimal in it looks mistyped, such as `12,50`.
    fn would_standard_form_help(
        &mut self,
        union: &Union,
        wrapper_reading: Option<BranchValue<'_, '_>>,
        depth: usize,
    ) -> Result<bool> {
        let Some(reading) = wrapper_reading else { return Ok(false) };
        if self.form != JsonForm::Unchosen {
            return Ok(false);
        }
        let standard_encoder = self.in_standard_form(union, reading, depth)?;
        Ok(standard_encoder.is_some_and(|encoder| !encoder.has_hand_typed_bytes))
    }

    fn no_branch_fits(&self, union: &Union, value: &Json<'_>) -> CodecError {
        let names = union.branches.iter().map(|id| &*self.plan.types[*id].name).collect::<Vec<_>>().join(" or ");
        let expected = if self.form == JsonForm::Standard { format!("an object that names {names}") } else { names };
        value.is_not(&expected)
    }

    fn branch(&mut self, union: &Union, (index, content): BranchValue<'_, '_>, depth: usize) -> Result<()> {
        put_size(&mut self.out, index);
        self.value(union.branches[index], content, depth)
    }

    /// Writes a JSON object in the branch `first_index` of a union. If that rounds numbers, it tries the later records
    /// and maps too, and keeps the branch that rounds least. The choice is cached, because an enclosing union may write
    /// the same value again.
    fn least_rounding_branch(
        &mut self,
        union: &Union,
        first_index: usize,
        value: &Json<'_>,
        depth: usize,
    ) -> Result<()> {
        let plan = self.plan;
        let start = self.out.len();
        let takes_objects =
            |index: &usize| matches!(plan.types[union.branches[*index]].shape, TypeKind::Record(_) | TypeKind::Map(_));
        if !takes_objects(&first_index) {
            return self.branch(union, (first_index, value), depth);
        }

        let mut rivals = (first_index + 1..union.branches.len()).filter(takes_objects).peekable();
        let cache_key = (std::ptr::from_ref(union).addr(), std::ptr::from_ref(value).addr());
        if let Some(index) = self.winners.get(&cache_key).copied() {
            return self.branch(union, (index, value), depth);
        }
        if rivals.peek().is_none() {
            return self.branch(union, (first_index, value), depth);
        }

        let mut winner = first_index;
        let mut least_loss = self.write_and_measure_loss(union, (first_index, value), depth)?;
        if least_loss == 0 {
            return Ok(());
        }

        // Each rival is written after the best attempt so far, and then the bytes of the loser are removed.
        for index in rivals {
            let best_end = self.out.len();
            match self.write_and_measure_loss(union, (index, value), depth) {
                Ok(loss) if loss < least_loss => {
                    self.out.drain(start..best_end);
                    winner = index;
                    least_loss = loss;
                }
                Err(error) if self.tally.is_over() || error.is_undecided() => return Err(error),
                _ => self.out.truncate(best_end),
            }
            if least_loss == 0 {
                break;
            }
        }

        self.winners.insert(cache_key, winner);
        self.rounding_loss = self.rounding_loss.map(|outer_loss| outer_loss + least_loss);
        Ok(())
    }

    /// Writes a value in one branch of a union, and returns a score for how much its numbers were rounded.
    fn write_and_measure_loss(&mut self, union: &Union, reading: BranchValue<'_, '_>, depth: usize) -> Result<usize> {
        let outer = self.rounding_loss.replace(0);
        let written = self.branch(union, reading, depth);
        let loss = std::mem::replace(&mut self.rounding_loss, outer);
        written.map(|()| loss.unwrap_or(0))
    }

    /// Fails if the user has chosen no JSON form, and a union wrapper such as `{"int": 1}` encodes to different bytes
    /// in the plain and the standard form. The plain form's bytes are in the output from `start` on. `is_plain` says
    /// that the object was encoded as an ordinary value, and not as a wrapper.
    fn check_forms_agree(
        &mut self,
        union: &Union,
        wrapper_reading: Option<BranchValue<'_, '_>>,
        is_plain: bool,
        start: usize,
        depth: usize,
    ) -> Result<()> {
        let Some(reading) = wrapper_reading else { return Ok(()) };
        let forms_may_differ = self.form == JsonForm::Unchosen && (self.plan.has_decimals || is_plain);
        if !forms_may_differ {
            return Ok(());
        }

        if self.in_standard_form(union, reading, depth)?.is_some_and(|other| other.out != self.out[start..]) {
            let problem =
                "the union wrapper has one meaning in Avro's plain JSON form and another in the standard form";
            return Err(CodecError::new(problem).caused(Cause::AvroJson));
        }
        Ok(())
    }

    fn in_standard_form(&mut self, union: &Union, reading: BranchValue<'_, '_>, depth: usize) -> Result<Option<Self>> {
        let mut other = Self::new(self.plan, Some(AvroJson::Standard));
        other.tally = std::mem::take(&mut self.other_tally);
        let written = other.branch(union, reading, depth);
        self.other_tally = std::mem::take(&mut other.tally);
        match written {
            Err(error) if self.other_tally.is_over() => {
                Err(error.prefixed("the two JSON forms cannot be compared").caused(Cause::AvroJson))
            }
            written => Ok(written.ok().map(|()| other)),
        }
    }
}

/// Whether `text` looks like something that a person typed for an amount, such as `12,50`, `$5` or `n/a`. Reading its
/// characters as the raw bytes of a decimal would give a wrong amount.
fn looks_hand_typed(text: &str) -> bool {
    let text = if text.chars().count() > 3 { text.trim_ascii() } else { text };
    !text.contains(char::is_control)
        && (text.chars().count() > 2 || text.contains(|one: char| one.is_ascii_digit() || "-?".contains(one)))
}

/// The index of a union branch, and the JSON value to encode in that branch.
type BranchValue<'v, 't> = (usize, &'v Json<'t>);

/// Reads an object such as `{"int": 1}` as the branch that it names. `None` for any other value.
fn read_as_wrapper<'v, 't>(plan: &CompiledSchema, union: &Union, value: &'v Json<'t>) -> Option<BranchValue<'v, 't>> {
    let [(name, content)] = value.members() else { return None };
    Some((union.branches.iter().position(|id| plan.types[*id].name == *name)?, content))
}

/// Returns whether the branches of `union` are tried by how well they suit a value, the best first. In a field's
/// default, and in a union with at most one branch besides `null`, they are tried in the schema's order instead.
fn ranks_readings(union: &Union, form: JsonForm) -> bool {
    union.is_choice && form != JsonForm::Default
}

/// Returns the union branches in which `value` may be encoded, in the order to try them. The branch that a wrapper
/// such as `{"int": 1}` names comes first if `ranks_readings` is true, and otherwise last.
fn readings_in_order<'v, 't>(
    plan: &CompiledSchema,
    union: &Union,
    value: &'v Json<'t>,
    wrapper_reading: Option<BranchValue<'v, 't>>,
    form: JsonForm,
) -> impl Iterator<Item = BranchValue<'v, 't>> {
    let (before_plain, after_plain) =
        if ranks_readings(union, form) { (wrapper_reading, None) } else { (None, wrapper_reading) };
    let plain_readings = plain_branches(plan, union, value, form).map(move |index| (index, value));
    before_plain.into_iter().chain(plain_readings).chain(after_plain)
}

/// Replaces `deepest_error` with `error` if that is from deeper in the value. At equal depth, an error from reading the
/// value as a union's wrapper object wins, since it says more than one from reading it as a plain value.
fn keep_deeper_error(deepest_error: &mut Option<CodecError>, error: CodecError, is_plain: bool) {
    let error_rank = error.depth() + usize::from(!is_plain);
    if deepest_error.as_ref().is_none_or(|deepest| deepest.depth() < error_rank) {
        *deepest_error = Some(error);
    }
}

/// Returns the indexes of the union branches to try for a JSON value that does not name its branch, the best first.
fn plain_branches(
    plan: &CompiledSchema,
    union: &Union,
    value: &Json<'_>,
    form: JsonForm,
) -> impl Iterator<Item = usize> {
    let is_ranked = ranks_readings(union, form);
    let shapes = move || union.branches.iter().map(move |id| &plan.types[*id].shape);
    let has_double = is_ranked && shapes().any(|shape| matches!(shape, TypeKind::Double));
    let rank = move |shape: &TypeKind| match (shape, value) {
        _ if !is_ranked => 0,
        (TypeKind::Float, _) if has_double => 3,
        (TypeKind::Float | TypeKind::Double, Json::Number(_)) => 2 * u8::from(rounding(shape, value) > 0),
        // `21.0` is a whole number only if no branch takes it as it is written.
        (TypeKind::Int(_) | TypeKind::Long(_), Json::Number(number)) if number.text.contains(['.', 'e', 'E']) => 1,
        // A text is a time, or a number such as NaN, only if no branch takes it as it is.
        (TypeKind::Int(_) | TypeKind::Long(_) | TypeKind::Float | TypeKind::Double, Json::String(_)) => 1,
        _ => 0,
    };
    let may_fit = move |shape: &TypeKind| {
        matches!(shape, TypeKind::Null) == value.is_null() && (form != JsonForm::Standard || value.is_null())
    };
    (0..if is_ranked { 4 } else { 1 }).flat_map(move |wanted| {
        shapes().enumerate().filter(move |(_, shape)| may_fit(shape) && rank(shape) == wanted).map(|(index, _)| index)
    })
}

/// Returns a score for the rounding of `value` in the Avro type `shape`: 2 if it loses digits as a float, 1 if it loses
/// digits as a double, and otherwise 0.
fn rounding(shape: &TypeKind, value: &Json<'_>) -> usize {
    match (shape, value) {
        (TypeKind::Float, Json::Number(number)) if !is_kept::<f32>(&number.text, f32::DIGITS) => 2,
        (TypeKind::Double, Json::Number(number)) if !is_kept::<f64>(&number.text, f64::DIGITS) => 1,
        _ => 0,
    }
}

/// Whether the number `text` keeps all its digits when it is stored in the floating-point type `F` and printed again.
/// `digits` is the number of decimal digits that `F` always preserves.
fn is_kept<F: std::str::FromStr + std::fmt::LowerExp>(text: &str, digits: u32) -> bool {
    (text.len() <= digits as usize && !text.contains(['e', 'E']))
        || text.parse::<F>().is_ok_and(|number| Digits::parse(&format!("{number:e}")) == Digits::parse(text))
}

fn whole(value: &Json<'_>, time: Option<Time>) -> Option<i64> {
    match value {
        Json::Number(number) => number.text.parse().ok().or_else(|| {
            if number.is_rounded {
                return None;
            }
            Digits::parse(&number.text)?.whole()?.try_into().ok()
        }),
        Json::String(text) => time?.parse(text),
        _ => None,
    }
}

/// Converts a string of Avro's JSON to bytes, one for each character. Returns `None` if a character is above U+00FF.
pub(super) fn latin1(text: &str) -> Option<Vec<u8>> {
    text.chars().map(|character| character.try_into().ok()).collect()
}
