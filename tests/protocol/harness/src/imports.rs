//! A Protobuf subject `Event` with many versions, which share imports that are five levels deep.

use crate::schemas::subject;
use registrar_registry::{ReferenceRequest, RegisterOptions, Registry, SchemaRequest};

const LEVELS: usize = 5;

/// A file with one message, which has the name of its subject.
pub struct ImportingFile {
    /// The name of the message.
    pub name: String,
    /// The subjects that it imports.
    pub imports: Vec<String>,
    /// The body of the message.
    pub fields: String,
}

impl ImportingFile {
    /// The request that registers it.
    pub fn request(&self) -> SchemaRequest {
        let imports: Vec<_> = self.imports.iter().map(|name| format!("import '{name}.proto';")).collect();
        let reference = |name: &String| ReferenceRequest {
            name: Some(format!("{name}.proto")),
            subject: Some(name.clone()),
            version: Some(1),
        };
        SchemaRequest {
            schema: Some(format!(
                "syntax = 'proto3'; {} message {} {{ {} }}",
                imports.concat(),
                self.name,
                self.fields
            )),
            schema_type: Some("PROTOBUF".to_owned()),
            references: self.imports.iter().map(reference).collect(),
            ..SchemaRequest::default()
        }
    }
}

/// How large the subject is.
#[derive(Clone, Copy)]
pub struct HistorySize {
    /// The number of its versions.
    pub versions: usize,
    /// The number of its direct and indirect imports.
    pub imports: usize,
}

impl HistorySize {
    /// 300 versions with 100 imports under `REGISTRAR_LONG`, and otherwise a sample.
    pub fn of_this_run() -> Self {
        if crate::is_long_run() { Self { versions: 300, imports: 100 } } else { Self { versions: 70, imports: 10 } }
    }

    /// A version of `Event`. Only the first has the field `first`.
    pub fn event(self, version: usize) -> ImportingFile {
        let fields =
            if version == 1 { "string first = 9999;".to_owned() } else { format!("string f{version} = {version};") };
        ImportingFile { name: "Event".to_owned(), imports: self.level(LEVELS - 1), fields }
    }

    /// Registers the imports and all versions.
    pub async fn register(self, registry: &Registry) {
        let mut files = Vec::new();
        let mut below = Vec::new();
        for level in 0..LEVELS {
            for (at, name) in self.level(level).into_iter().enumerate() {
                let imports = below.iter().skip(at).take(2).cloned().collect();
                files.push(ImportingFile { name, imports, fields: String::new() });
            }
            below = self.level(level);
        }
        files.extend((1..=self.versions).map(|version| self.event(version)));
        for file in files {
            let outcome =
                Box::pin(registry.register(&subject(&file.name), file.request(), &RegisterOptions::default())).await;
            assert!(outcome.is_ok(), "{}: {outcome:?}", file.name);
        }
    }

    fn level(self, level: usize) -> Vec<String> {
        (0..self.imports / LEVELS).map(|at| format!("L{level}N{at}")).collect()
    }
}
