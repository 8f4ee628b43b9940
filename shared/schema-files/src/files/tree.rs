//! `FileTree`, which lists and reads files on the disk, in a Git revision or in memory, and helpers for paths.

use super::git::{self, Blob, Blobs, Repository};
use super::input::{self, EXTENSIONS, MAX_FILE_BYTES, Syntax, container};
use registrar_client::Failure;
use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::fs::File;
use std::io::{self, BufReader, Read};
use std::path::{Component, Path, PathBuf};
use std::rc::Rc;

/// The limit on following symbolic links for one path in a Git revision. It ends a cycle of links.
const MAX_LINKS: usize = 8;
const PACKAGES: &str = "node_modules";

pub(crate) enum FileTree<'a> {
    Disk,
    /// The texts of some files, by their paths. No other file exists.
    #[cfg_attr(not(test), expect(dead_code, reason = "only tests keep their files in memory"))]
    Memory(BTreeMap<PathBuf, String>),
    /// The files of a Git revision. Paths outside the repository are read from the disk.
    Git {
        repository: &'a Repository,
        blobs: Rc<Blobs>,
        /// If set, only these files are listed as schemas when a folder of the Git revision is read. Other files are
        /// still read as imports.
        only: Option<&'a BTreeSet<PathBuf>>,
        /// The `include` folders that the Git revision lacks, such as downloaded dependencies. They are read from the
        /// disk instead.
        untracked: Vec<PathBuf>,
    },
}

pub(crate) enum Content {
    Text(String),
    /// The schema in the header of an Avro container file. Such a file holds data, and is not itself a schema file.
    Header(String),
}

impl FileTree<'_> {
    fn revision_of(&self, path: &Path) -> Option<(&Repository, &BTreeMap<PathBuf, Blob>)> {
        match self {
            Self::Git { untracked, .. } if untracked.iter().any(|folder| path.starts_with(folder)) => None,
            Self::Git { repository, blobs, .. } if path.starts_with(&repository.top) => Some((*repository, blobs)),
            _ => None,
        }
    }

    pub(crate) fn is_from_git(&self, path: &Path) -> bool {
        self.revision_of(path).is_some()
    }

    pub(crate) fn has(&self, path: &Path) -> bool {
        if let Self::Memory(texts) = self {
            return texts.contains_key(path);
        }
        let Some((repository, blobs)) = self.revision_of(path) else { return path.is_file() };
        blobs.contains_key(path) || behind_links(repository, blobs, path).is_some_and(|real| blobs.contains_key(&real))
    }

    /// Returns the absolute path without symbolic links. In a revision it follows that revision's links, which may have
    /// led elsewhere than those on the disk.
    pub(crate) fn real_path(&self, path: &Path) -> Result<PathBuf, Failure> {
        let Self::Git { repository, blobs, .. } = self else { return real_path(path) };
        let absolute = std::path::absolute(path).map_err(|error| unreadable(path, error))?;
        let is_top = |above: &&Path| above.canonicalize().is_ok_and(|real| real == repository.top);
        let below = absolute.ancestors().filter(is_top).last().and_then(|top| absolute.strip_prefix(top).ok());
        let real = below.and_then(|below| behind_links(repository, blobs, &without_dots(&repository.top.join(below))));
        let exists = |real: &PathBuf| git::below(blobs, real).next().is_some();
        real.filter(exists).map_or_else(|| real_path(path), Ok)
    }

    /// Reads a file from the disk or from the Git revision, following links. On the disk, the target must have a schema
    /// extension. Parse errors quote the text, so a link or an import in a pull request could otherwise print a secret
    /// of the CI job that checks it.
    pub(crate) fn read(&self, path: &Path) -> io::Result<Content> {
        if let Self::Memory(texts) = self {
            return Ok(Content::Text(texts.get(path).ok_or(io::ErrorKind::NotFound)?.clone()));
        }
        let Some((repository, blobs)) = self.revision_of(path) else {
            let real = path.canonicalize()?;
            Syntax::of(&real)
                .ok_or_else(|| io::Error::other(format!("{} is not an {EXTENSIONS} file", real.display())))?;
            return read_any(&real);
        };
        let path = behind_links(repository, blobs, path).ok_or(io::ErrorKind::NotFound)?;
        let blob = blobs.get(&path).ok_or(io::ErrorKind::NotFound)?;
        let bytes = repository.content(blob)?;
        match bytes.strip_prefix(container::MAGIC) {
            Some(header) => container::schema(header).map(Content::Header),
            None => decode(&path, &bytes),
        }
    }

    /// Reads a file that `registrar.toml` declares to be a schema, whatever its extension is. The target of a link on
    /// the disk must still have a schema extension, because the link could lead to a secret.
    pub(crate) fn read_declared(&self, path: &Path) -> io::Result<Content> {
        if self.is_from_git(path) || path.canonicalize()? != path { self.read(path) } else { read_any(path) }
    }

    /// Returns the file that the symbolic link at `path` leads to. Returns `None` if `path` is no link, or if the link
    /// cannot be resolved.
    pub(crate) fn link_target(&self, path: &Path) -> Option<PathBuf> {
        match self.revision_of(path) {
            Some((repository, blobs)) if blobs.get(path)?.is_link => behind_links(repository, blobs, path),
            None if path.is_symlink() => path.canonicalize().ok(),
            _ => None,
        }
    }

    pub(crate) fn wants(&self, file: &Path) -> bool {
        !matches!(self, Self::Git { only: Some(only), .. } if !only.contains(file))
    }

    /// Returns a fingerprint that shows whether a file has changed: its Git object id, or the target of a symbolic
    /// link. Returns `None` if neither can be determined.
    pub(crate) fn digest(&self, path: &Path) -> Option<String> {
        match self.revision_of(path) {
            Some((repository, blobs)) => match blobs.get(path)? {
                link if link.is_link => Some(String::from_utf8_lossy(&repository.content(link).ok()?).into_owned()),
                blob => Some(blob.id.clone()),
            },
            None => path.read_link().map(|to| to.display().to_string()).ok().or_else(|| git::object_id(path).ok()),
        }
    }

    /// Returns the files below a folder, sorted. Hidden names, installed packages and what git ignores are left out.
    pub(crate) fn files_below(&self, folder: &Path) -> Result<Vec<PathBuf>, Unreadable> {
        if let Self::Memory(texts) = self {
            return Ok(texts.keys().filter(|file| file.starts_with(folder)).cloned().collect());
        }
        let Some((_, blobs)) = self.revision_of(folder) else {
            let ignored = match self {
                Self::Git { repository, .. } => repository.ignored_below(folder),
                Self::Disk | Self::Memory(_) => git::ignored(folder),
            };
            return files_on_disk(folder, &ignored.into_iter().collect()).map_err(|error| unreadable(folder, error));
        };
        let is_wanted = |file: &&PathBuf| file.strip_prefix(folder).is_ok_and(|rest| !rest.iter().any(is_skipped));
        Ok(git::below(blobs, folder).filter(is_wanted).cloned().collect())
    }

    /// Returns the files that git tracks below a folder, and that [`Self::files_below`] leaves out for a hidden name.
    pub(crate) fn hidden_below(&self, folder: &Path) -> Vec<PathBuf> {
        let is_hidden = |file: &Path| {
            let parts = || file.strip_prefix(folder).into_iter().flatten();
            parts().any(is_skipped) && parts().all(|part| part != PACKAGES)
        };
        match self.revision_of(folder) {
            Some((_, blobs)) => git::below(blobs, folder).filter(|file| is_hidden(file)).cloned().collect(),
            None if matches!(self, Self::Memory(_)) => Vec::new(),
            None => git::tracked(folder).into_iter().filter(|file| is_hidden(file) && file.is_file()).collect(),
        }
    }

    /// Returns whether a file of any extension may be a schema written in JSON, YAML or a dialect such as JSON5. A file
    /// that cannot be read may be one. The file's text is never printed, since it could be a secret.
    pub(crate) fn may_hold_schema(&self, path: &Path) -> bool {
        let content = match self.revision_of(path) {
            Some(_) => self.read(path),
            None if path.is_file() => read_any(path),
            None => return false,
        };
        content.map_or(true, |content| input::has_schema_words(path, &content.into_text()))
    }
}

impl Content {
    /// Returns the file's text, or `None` for an Avro container file, which holds data.
    pub(crate) fn into_schema_text(self) -> Option<String> {
        match self {
            Self::Text(text) => Some(text),
            Self::Header(_) => None,
        }
    }

    pub(crate) fn into_text(self) -> String {
        let (Self::Text(text) | Self::Header(text)) = self;
        text
    }
}

/// Resolves the symbolic links in `path` as a Git revision has them. Returns `None` if a link cannot be read, or if too
/// many follow each other, as in a cycle.
fn behind_links(repository: &Repository, blobs: &BTreeMap<PathBuf, Blob>, path: &Path) -> Option<PathBuf> {
    let mut path = path.to_owned();
    if blobs.get(&path).is_some_and(|blob| !blob.is_link) {
        return Some(path);
    }
    for _ in 0..MAX_LINKS {
        let link = path.ancestors().find_map(|above| Some((above, blobs.get(above).filter(|blob| blob.is_link)?)));
        let Some((link, blob)) = link else { return Some(path) };
        let target = link.with_file_name(&*String::from_utf8_lossy(&repository.content(blob).ok()?));
        path = without_dots(&target.join(path.strip_prefix(link).ok()?));
    }
    None
}

/// Reads a file from the disk, whatever its extension is. Of an Avro container file, it reads only the schema.
pub(crate) fn read_any(path: &Path) -> io::Result<Content> {
    if path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("avro")) {
        let mut file = BufReader::new(File::open(path)?);
        let mut magic = Vec::new();
        file.by_ref().take(container::MAGIC.len() as u64).read_to_end(&mut magic)?;
        if magic == container::MAGIC {
            return container::schema(file).map(Content::Header);
        }
    }
    if Syntax::of(path) == Some(Syntax::Idl) {
        return decode(path, &registrar_text::read_bytes(File::open(path)?, MAX_FILE_BYTES)?);
    }
    registrar_text::read(path, MAX_FILE_BYTES).map(Content::Text)
}

/// Decodes the bytes of a schema file to text. Only Avro IDL keeps its CRLF line ends, because Avro's compiler keeps
/// them in documentation, and producers look up the compiler's text.
pub(crate) fn decode(path: &Path, bytes: &[u8]) -> io::Result<Content> {
    let text = registrar_text::decode(bytes)?;
    if Syntax::of(path) != Some(Syntax::Idl) {
        return Ok(Content::Text(text));
    }
    let mut written = bytes.split(|&byte| byte == b'\n');
    let restored = |line: &str| {
        if written.next().is_some_and(|line| line.ends_with(b"\r")) {
            line.replace('\n', "\r\n")
        } else {
            line.to_owned()
        }
    };
    Ok(Content::Text(text.split_inclusive('\n').map(restored).collect()))
}

/// Returns whether a regular file on the disk begins like a schema, judging by its first 4 KiB. The file's text is
/// never printed, since it could be a secret.
pub(crate) fn begins_like_a_schema(path: &Path) -> bool {
    let mut start = Vec::new();
    path.symlink_metadata().is_ok_and(|found| found.is_file())
        && File::open(path).and_then(|file| file.take(4_096).read_to_end(&mut start)).is_ok()
        && input::is_start_of_schema(path, &String::from_utf8_lossy(&start))
}

/// Returns `path` relative to `folder`, with `/` as the separator and `..` where needed. Equal paths give `.`.
pub(crate) fn relative(path: &Path, folder: &Path) -> String {
    let found = folder.ancestors().enumerate().find_map(|(up, above)| Some((up, path.strip_prefix(above).ok()?)));
    let (up, rest) = found.unwrap_or((0, path));
    let text = "../".repeat(up) + &with_slashes(rest);
    if text.is_empty() { ".".to_owned() } else { text }
}

fn files_on_disk(folder: &Path, ignored: &HashSet<PathBuf>) -> io::Result<Vec<PathBuf>> {
    let mut folders = vec![folder.to_owned()];
    let mut files = Vec::new();
    while let Some(folder) = folders.pop() {
        for entry in folder.read_dir()? {
            let entry = entry?;
            if !is_skipped(&entry.file_name()) && !ignored.contains(&entry.path()) {
                if entry.file_type()?.is_dir() { &mut folders } else { &mut files }.push(entry.path());
            }
        }
    }
    files.sort();
    Ok(files)
}

pub(crate) fn is_skipped(name: &std::ffi::OsStr) -> bool {
    name.as_encoded_bytes().starts_with(b".") || name == PACKAGES
}

/// Returns whether a read failed because the file is too large, cannot be decoded as text, or is missing, as behind a
/// broken link. Any other error says nothing about its content.
pub(crate) fn is_no_text(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::FileTooLarge | io::ErrorKind::InvalidData | io::ErrorKind::NotFound)
}

/// The error of reading a file or of listing a folder.
#[derive(Debug, thiserror::Error)]
#[error("cannot read {}: {cause}", path.display())]
pub(crate) struct Unreadable {
    pub(crate) path: PathBuf,
    pub(crate) cause: io::Error,
}

impl From<Unreadable> for Failure {
    fn from(error: Unreadable) -> Self {
        error.to_string().into()
    }
}

pub(crate) fn unreadable(path: &Path, cause: io::Error) -> Unreadable {
    Unreadable { path: path.to_owned(), cause }
}

/// Returns `path` as an absolute path without symbolic links, as Git names it. The last components of the path need not
/// exist.
pub(crate) fn real_path(path: &Path) -> Result<PathBuf, Failure> {
    let absolute = std::path::absolute(path).map_err(|error| unreadable(path, error))?;
    let real = absolute
        .ancestors()
        .find_map(|start| Some(start.canonicalize().ok()?.join(absolute.strip_prefix(start).ok()?)));
    Ok(without_dots(&real.unwrap_or(absolute)))
}

pub(crate) fn without_dots(path: &Path) -> PathBuf {
    let mut clean = PathBuf::new();
    for component in path.components().filter(|&component| component != Component::CurDir) {
        if component == Component::ParentDir && clean.file_name().is_some() {
            clean.pop();
        } else {
            clean.push(component);
        }
    }
    clean
}

/// Returns a relative path with `/` between its parts on any operating system, as subject names and patterns need it.
pub(crate) fn with_slashes(path: &Path) -> String {
    path.iter().map(|part| part.to_string_lossy()).collect::<Vec<_>>().join("/")
}
