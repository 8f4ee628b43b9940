//! Encodes a configuration, such as a subject's compatibility level and default metadata, as the bytes that the table
//! stores, and decodes them.

use crate::StoreError;
use crate::codec::rules::{index, read_rule_set, write_rule_set};
use crate::codec::sealing::{read_metadata, write_metadata, writer_for};
use crate::codec::{MetadataCipher, Reader, Writer};
use registrar_model::{Config, ConfigOptions, Inheritance, Level, Policy};

/// The member name that is authenticated with each encrypted value of a configuration's default metadata.
const DEFAULT_METADATA: &str = "defaultMetadata";
const OVERRIDE_METADATA: &str = "overrideMetadata";

pub(crate) fn encode_config(config: &Config, vault: &MetadataCipher<'_>) -> Result<Vec<u8>, StoreError> {
    let default = config.default_metadata.as_ref();
    let above = config.override_metadata.as_ref();
    let default_seals = vault.seal(DEFAULT_METADATA, default)?;
    let above_seals = vault.seal(OVERRIDE_METADATA, above)?;
    let mut w = writer_for(&[&default_seals, &above_seals]);
    for text in [&config.alias, &config.alias_for_deks, &config.compatibility_group] {
        w.optional(text.as_deref(), Writer::text);
    }
    for flag in [config.normalize, config.validate_fields, config.validate_new_schemas, config.validate_rules] {
        w.optional(flag, Writer::flag);
    }
    w.optional(config.level, |w, level| w.byte(index(Level::ALL, &level)));
    w.optional(config.policy, |w, policy| w.byte(index(Policy::ALL, &policy)));
    for (metadata, seals) in [(default, &default_seals), (above, &above_seals)] {
        w.optional(metadata, |w, metadata| write_metadata(w, metadata, seals));
    }
    for rules in [&config.default_rule_set, &config.override_rule_set] {
        w.optional(rules.as_ref(), write_rule_set);
    }
    // A release that would overlook this number refuses the table's layout.
    if let Inheritance::AllBut(opt_outs) = config.inheritance {
        w.number(opt_outs.bits());
        if config.allow_misread_values.is_some() || config.owner.is_some() {
            w.optional(config.allow_misread_values, Writer::flag);
            w.optional(config.owner.as_deref(), Writer::text);
        }
    }
    Ok(w.finish())
}

pub(crate) fn decode_config(bytes: &[u8], vault: &MetadataCipher<'_>) -> Result<Config, StoreError> {
    let mut r = Reader::new(bytes)?;
    // Members are read in the order written above.
    Ok(Config {
        alias: r.optional(Reader::text)?,
        alias_for_deks: r.optional(Reader::text)?,
        compatibility_group: r.optional(Reader::text)?,
        normalize: r.optional(Reader::flag)?,
        validate_fields: r.optional(Reader::flag)?,
        validate_new_schemas: r.optional(Reader::flag)?,
        validate_rules: r.optional(Reader::flag)?,
        level: r.optional(|r| r.choice(Level::ALL))?,
        policy: r.optional(|r| r.choice(Policy::ALL))?,
        default_metadata: r.optional(|r| read_metadata(r, vault, DEFAULT_METADATA))?,
        override_metadata: r.optional(|r| read_metadata(r, vault, OVERRIDE_METADATA))?,
        default_rule_set: r.optional(read_rule_set)?,
        override_rule_set: r.optional(read_rule_set)?,
        inheritance: read_inheritance(&mut r)?,
        allow_misread_values: if r.is_at_end() { None } else { r.optional(Reader::flag)? },
        owner: if r.is_at_end() { None } else { r.optional(Reader::text)? },
    })
}

/// Reads the opt-outs of a configuration, which one from before layout 4 lacks.
fn read_inheritance(reader: &mut Reader<'_>) -> Result<Inheritance, StoreError> {
    if reader.is_at_end() {
        return Ok(Inheritance::Earlier);
    }
    let bits = reader.number()?;
    let unknown = || StoreError::Broken(format!("stored configuration has the unknown options {bits:#x}"));
    ConfigOptions::from_bits(bits).map(Inheritance::AllBut).ok_or_else(unknown)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Scope;
    use crate::keyring::{DataKey, Keyring, Part, SealPlace};
    use registrar_model::{ConfigOption, Metadata, RuleSet};

    fn vault(keys: &Keyring) -> MetadataCipher<'_> {
        MetadataCipher { keys, place: SealPlace::Scope(&Scope::Shared, Part::Own) }
    }

    fn secret(value: &str) -> Metadata {
        let properties = [("s".into(), value.into()), ("other".into(), "clear".into())].into();
        Metadata { properties, sensitive: ["s".into()].into(), ..Metadata::default() }
    }

    #[test]
    fn what_is_written_is_read() {
        let full = Config {
            alias: Some("a".into()),
            alias_for_deks: Some("d".into()),
            normalize: Some(false),
            validate_fields: Some(true),
            validate_new_schemas: Some(false),
            validate_rules: Some(true),
            level: Some(Level::FullTransitive),
            policy: Some(Policy::Logical),
            compatibility_group: Some("g".into()),
            default_metadata: Some(Metadata::default()),
            override_metadata: Some(Metadata { sensitive: ["s".into()].into(), ..Metadata::default() }),
            default_rule_set: Some(RuleSet::default()),
            override_rule_set: None,
            allow_misread_values: Some(true),
            owner: Some("team".into()),
            inheritance: Inheritance::AllBut([ConfigOption::OverrideRuleSet].into_iter().collect()),
        };
        let secrets =
            Config { default_metadata: Some(secret("one")), override_metadata: Some(secret("two")), ..full.clone() };
        let keys = Keyring::new([DataKey::new("k", &[1; 32]).unwrap()]).unwrap();
        let earlier =
            Config { inheritance: Inheritance::Earlier, allow_misread_values: None, owner: None, ..full.clone() };
        for config in [full, Config::default(), secrets, earlier] {
            for keys in [&Keyring::default(), &keys] {
                let bytes = encode_config(&config, &vault(keys)).unwrap();
                assert_eq!(decode_config(&bytes, &vault(keys)), Ok(config.clone()));
            }
        }
    }

    #[test]
    fn sensitive_values_are_sealed_in_their_member() {
        let keys = Keyring::new([DataKey::new("k", &[1; 32]).unwrap()]).unwrap();
        let config = Config { default_metadata: Some(secret("hunter2")), ..Config::default() };
        let bytes = encode_config(&config, &vault(&keys)).unwrap();
        assert!(!bytes.windows(7).any(|part| part == b"hunter2"));
        let refused = decode_config(&bytes, &vault(&Keyring::default()));
        assert!(matches!(&refused, Err(StoreError::Locked(why)) if why.contains("key 'k'")), "{refused:?}");
    }
}
