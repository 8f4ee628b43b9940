//! Reads the build files of buf, Maven and Gradle, to learn which folders have schemas and which are excluded.

use super::input::yaml;
use super::input::{Syntax, lower_name};
use super::tree::{FileTree, unreadable, without_dots};
use registrar_client::{Failure, Reporter};
use serde_json::Value;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

const JVM_SOURCES: [&str; 5] = ["avro", "proto", "protobuf", "resources/avro", "resources/proto"];
/// The folders of a Maven or Gradle module that `init` excludes from the project, because they hold tests or copies
/// that the build makes.
const JVM_OTHERS: [&str; 3] = ["src/test", "target", "build"];

#[derive(Default)]
pub(crate) struct BuildFolders {
    pub(crate) roots: BTreeSet<PathBuf>,
    pub(crate) excluded: BTreeSet<PathBuf>,
}

fn paths<'a>(folder: &'a Path, list: &'a Value) -> impl Iterator<Item = PathBuf> {
    list.as_array().into_iter().flatten().filter_map(Value::as_str).map(|path| without_dots(&folder.join(path)))
}

impl BuildFolders {
    pub(crate) fn below(top: &Path, reporter: &dyn Reporter) -> Result<Self, Failure> {
        let mut found = Self::default();
        let files = FileTree::Disk.files_below(top)?;
        let config =
            |file| read(file).inspect_err(|why| reporter.warn(&format!("not used: {why}"))).unwrap_or_default();
        for file in &files {
            let folder = file.parent().unwrap_or(top);
            match file.file_name().and_then(|name| name.to_str()) {
                Some("buf.work.yaml") => found.roots.extend(paths(folder, &config(file)["directories"])),
                Some("buf.yaml") => found.add_buf(folder, &config(file), &files),
                Some("pom.xml" | "build.gradle" | "build.gradle.kts") => {
                    found.roots.extend(JVM_SOURCES.map(|name| folder.join("src/main").join(name)));
                    found.excluded.extend(JVM_OTHERS.map(|name| folder.join(name)));
                }
                _ => {}
            }
        }
        found.roots.retain(|root| root.starts_with(top) && root.is_dir());
        found.excluded.retain(|path| path.starts_with(top) && path.exists());
        Ok(found)
    }

    /// Adds the roots and exclusions of the `buf.yaml` in `folder`, whose content is `config`. Version 2 of that format
    /// lists `modules`, and earlier ones have a `build` section. In all versions, paths are relative to the file.
    fn add_buf(&mut self, folder: &Path, config: &Value, files: &[PathBuf]) {
        let Some(modules) = config["modules"].as_array() else {
            let roots: Vec<_> = paths(folder, &config["build"]["roots"]).collect();
            self.roots.extend(if roots.is_empty() { vec![folder.to_owned()] } else { roots });
            self.excluded.extend(paths(folder, &config["build"]["excludes"]));
            return;
        };

        let mut roots = Vec::new();
        let mut included = Vec::new();
        for module in modules {
            let root = without_dots(&folder.join(module["path"].as_str().unwrap_or(".")));
            let module_includes: Vec<_> = paths(folder, &module["includes"]).collect();
            included.extend(if module_includes.is_empty() { vec![root.clone()] } else { module_includes });
            self.excluded.extend(paths(folder, &module["excludes"]));
            roots.push(root);
        }

        // `registrar.toml` cannot express Buf's `includes`, so exclude the largest folders that lie outside them.
        let is_below =
            |file: &Path, folders: &[PathBuf]| folders.iter().any(|listed_folder| file.starts_with(listed_folder));
        for file in files.iter().filter(|file| file.extension().is_some_and(|ending| ending == "proto")) {
            if is_below(file, &roots) && !is_below(file, &included) {
                let paths_outside_includes = file
                    .ancestors()
                    .take_while(|path| !included.iter().any(|listed_folder| listed_folder.starts_with(path)));
                self.excluded.extend(paths_outside_includes.last().map(Path::to_owned));
            }
        }

        self.roots.extend(roots);
    }
}

/// Returns whether a file is JSON or YAML that configures a Helm chart, such as its values or a template. Other files
/// of a chart, such as those in its folder `files`, may be schemas.
pub(crate) fn is_of_helm_chart(file: &Path, top: &Path) -> bool {
    let mut folders = file.ancestors().skip(1).take_while(|folder| folder.starts_with(top));
    let Some(chart) = folders.find(|folder| folder.join("Chart.yaml").is_file()) else { return false };
    let is_of_helm = ["templates", "crds", "ci"].iter().any(|name| file.starts_with(chart.join(name)))
        || lower_name(file).contains("values");
    is_of_helm && matches!(Syntax::of(file), Some(Syntax::Json | Syntax::Yaml))
}

fn read(file: &Path) -> Result<Value, Failure> {
    let text = FileTree::Disk.read(file).map_err(|error| unreadable(file, error))?.into_text();
    let config =
        yaml::to_json(&text).and_then(|json| serde_json::from_str(&json).map_err(|error| error.to_string().into()));
    Ok(config.map_err(|why| format!("{}: {why}", file.display()))?)
}
