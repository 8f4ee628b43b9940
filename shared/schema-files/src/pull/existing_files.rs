//! Judges the files that are already where a pull would write: which of them mean the same as the pulled version, and
//! which are no schemas at all.

use super::Pull;
use super::destination::Destination;
use super::refresh::is_up_to_date;
use crate::files::input::{self, ReadReason, Syntax};
use crate::files::text::LinkedSchema;
use crate::files::tree::FileTree;
use crate::project::imports::Reader;
use crate::review::registered;
use registrar_client::Failure;
use std::path::Path;

/// Returns whether the existing file at `path` is meant as a schema, although it need not be a valid one. JSON and YAML
/// files are mostly something else, such as `package.json`, so their content decides.
pub(super) fn is_schema_file(path: &Path) -> bool {
    let Some(syntax) = Syntax::of(path) else { return false };
    let Ok(content) = FileTree::Disk.read(path) else { return !matches!(syntax, Syntax::Json | Syntax::Yaml) };
    content.into_schema_text().is_some_and(|text| input::is_meant_as_schema(syntax, &text))
}

/// Reads the only schema of a file with its imports. Returns `None` if there is none, or if it cannot be read.
fn read_linked(reader: &mut Reader<'_>, path: &Path) -> Option<LinkedSchema> {
    let mut schemas = reader.read(path, ReadReason::Named(None)).ok()?;
    if schemas.len() > 1 {
        return None;
    }
    reader.link(schemas.pop()?).ok()
}

impl Pull<'_> {
    /// Marks each file as kept whose path already has a schema that means the same, so that its comments stay.
    pub(super) async fn keep_equal_files(&mut self, destination: &Destination) -> Result<(), Failure> {
        let project = &destination.search.project;
        let roots = [std::slice::from_ref(&destination.folder), project.roots(), project.include()].concat();
        let mut reader = Reader::new(&FileTree::Disk, project, "", Path::new(""), roots);

        for (path, pulled) in &mut self.files {
            // A project's file has been compared already, and a built-in file has no registered version.
            let target = destination.folder.join(path);
            if pulled.is_of_project || pulled.subjects.is_empty() || target.is_symlink() || !is_schema_file(&target) {
                continue;
            }
            let Some(local) = read_linked(&mut reader, &target) else { continue };
            if local.own.text != pulled.text {
                let version = registered::numbered(self.client, &pulled.subject, pulled.version).await?;
                pulled.is_kept = is_up_to_date(&local, &version)?;
                if pulled.is_kept {
                    pulled.embedded_types = Some(pulled.types_inside(&local.own));
                }
            }
        }
        Ok(())
    }
}
