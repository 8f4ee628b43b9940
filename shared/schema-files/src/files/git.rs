//! Reads the files and commits of a Git revision by running `git`. It never changes the working tree.

mod commit_files;

pub(crate) use commit_files::CommitFiles;

use super::input::MAX_FILE_BYTES;
use registrar_client::{ErrorKind, Failure};
use std::cell::RefCell;
use std::collections::hash_map::Entry;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::io::{self, BufRead, BufReader, Read, Write};
use std::ops::Bound::{Included, Unbounded};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdout, Command, Stdio};
use std::rc::Rc;

/// The number of hex digits to which a commit id is shortened. Git itself is asked for whole ids, because a partial
/// clone fetches a file only by its whole id.
const SHORT_ID: usize = 12;

/// The environment variables that Git must not inherit.
const REMOVED_VARIABLES: [&str; 9] = [
    // In a hook, these would make Git take any folder for the top of the work tree, or read another repository.
    "GIT_DIR",
    "GIT_WORK_TREE",
    "GIT_INDEX_FILE",
    "GIT_COMMON_DIR",
    // This changes where the history ends.
    "GIT_SHALLOW_FILE",
    // These change what `:(literal)`, `:(icase)` and `*` match.
    "GIT_LITERAL_PATHSPECS",
    "GIT_GLOB_PATHSPECS",
    "GIT_NOGLOB_PATHSPECS",
    "GIT_ICASE_PATHSPECS",
];

/// The Git settings that affect what `git log` and `git diff` print, each with the value that overrides the user's
/// configuration. Unlike a flag, a setting is no error for a release of Git that does not know it.
const FIXED_SETTINGS: [&str; 6] = [
    "log.diffMerges=separate",
    "log.follow=false",
    "i18n.logOutputEncoding=UTF-8",
    "diff.relative=false",
    "diff.orderFile=/dev/null",
    "diff.autoRefreshIndex=true",
];

pub(crate) struct Repository {
    pub(crate) top: PathBuf,
    /// A cache of the file contents that were read from Git, by object id. Most files are the same in most revisions.
    contents: RefCell<HashMap<String, Rc<[u8]>>>,
    /// The submodules whose files could not be listed at the commit that a revision records for them, each with the
    /// error. Usually that commit has not been fetched.
    unfetched: RefCell<BTreeMap<PathBuf, Failure>>,
    /// The running `git cat-file` processes, by the top folder of the repository or submodule that each reads.
    readers: RefCell<HashMap<Rc<Path>, ObjectReader>>,
    /// A cache of the revision whose files were listed last, with those files.
    listed: RefCell<Option<(String, Rc<Blobs>)>>,
    /// A cache of what Git ignores below folders of the disk, such as `include` folders, which each commit reads again.
    ignored: RefCell<HashMap<PathBuf, Vec<PathBuf>>>,
    /// The files that a sparse checkout leaves out. They have not changed, and reading one may download it.
    sparse: BTreeSet<PathBuf>,
}

pub(crate) type Blobs = BTreeMap<PathBuf, Blob>;

/// Returns the file at `path`, or the files in the folder there at any depth.
pub(crate) fn below<'a>(blobs: &'a Blobs, path: &'a Path) -> impl Iterator<Item = &'a PathBuf> {
    let from_path = blobs.range::<Path, _>((Included(path), Unbounded)).map(|(file, _)| file);
    from_path.take_while(move |file| file.starts_with(path))
}

/// A commit, with the files that it changes.
pub(crate) struct Commit {
    pub(crate) id: String,
    pub(crate) files: Vec<(Edit, PathBuf)>,
    /// The blobs of the regular files that the commit adds or changes. Symbolic links are left out.
    pub(crate) written: Blobs,
    /// The blobs that the regular files had before the commit changed or deleted them.
    pub(crate) replaced: Blobs,
}

impl Commit {
    pub(crate) fn files_with(&self, wanted: Edit) -> impl Iterator<Item = &PathBuf> {
        self.files.iter().filter(move |(edit, _)| *edit == wanted).map(|(_, file)| file)
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Edit {
    Added,
    Changed,
    Deleted,
}

impl Edit {
    fn of_status(letter: &str) -> Self {
        match letter {
            "A" => Self::Added,
            "D" => Self::Deleted,
            _ => Self::Changed,
        }
    }
}

/// A blob or a tree, as Git stores it.
struct Object {
    id: String,
    content: Vec<u8>,
}

/// A running `git cat-file --batch`. Starting git for each file would take most of a command's time.
struct ObjectReader {
    process: Child,
    output: BufReader<ChildStdout>,
}

impl ObjectReader {
    fn start(home: &Path) -> io::Result<Self> {
        let mut process =
            command(home, &["cat-file", "--batch"]).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
        let output = BufReader::new(process.stdout.take().ok_or(io::ErrorKind::BrokenPipe)?);
        Ok(Self { process, output })
    }

    fn read(&mut self, name: &str, max_bytes: u64) -> io::Result<Object> {
        self.process.stdin.as_mut().ok_or(io::ErrorKind::BrokenPipe)?.write_all(format!("{name}\n").as_bytes())?;
        let mut head = String::new();
        self.output.read_line(&mut head)?;
        let mut words = head.split_whitespace();
        let found = words.next().zip(words.nth(1).and_then(|size| size.parse::<u64>().ok()));
        let (id, size) = found.ok_or_else(|| io::Error::other(format!("git lacks the object {name}")))?;
        let mut content = self.output.by_ref().take(size);
        let bytes = registrar_text::read_bytes(&mut content, max_bytes);
        // The rest of a file that is too large, and the line feed after each object.
        io::copy(&mut content, &mut io::sink())?;
        self.output.read_exact(&mut [0])?;
        Ok(Object { id: id.to_owned(), content: bytes? })
    }
}

impl Drop for ObjectReader {
    fn drop(&mut self) {
        // This closes its input, at which it ends. Each read has had its own error.
        _ = self.process.wait();
    }
}

#[derive(Clone)]
pub(crate) struct Blob {
    pub(crate) id: String,
    pub(crate) is_link: bool,
    /// The top folder of the repository or submodule that stores this blob.
    home: Rc<Path>,
}

impl Repository {
    /// Finds the repository of an absolute path, which need not exist any more.
    pub(crate) fn around(path: &Path) -> Result<Self, Failure> {
        let folder = path.ancestors().find(|folder| folder.is_dir()).unwrap_or(path);
        let top = git(folder, &["rev-parse", "--show-toplevel"])?;
        let top = PathBuf::from(top.trim_end_matches('\n'));
        let index = output(&top, &["ls-files", "-t", "-z"])?;
        let skipped = index.split(|&byte| byte == 0).filter_map(|line| line.strip_prefix(b"S "));
        let sparse = skipped.map(|name| top.join(path_of(name))).filter(|file| !file.exists()).collect();
        let (contents, unfetched, readers, listed, ignored) = Default::default();
        Ok(Self { top, contents, unfetched, readers, listed, ignored, sparse })
    }

    /// Resolves a revision of the form `A...B` to the merge base of its two sides. Any other revision is returned as it
    /// is.
    fn resolve(&self, revision: &str) -> Result<String, Failure> {
        let Some(sides) = revision.split_once("...") else { return Ok(revision.to_owned()) };
        let [one, other] = <[&str; 2]>::from(sides).map(|side| if side.is_empty() { "HEAD" } else { side });
        let base = git(&self.top, &["merge-base", "--end-of-options", one, other]);
        let base = base.map_err(|why| format!("{revision} has no merge base; {} ({why})", self.advise_on(one)))?;
        Ok(base.trim().to_owned())
    }

    /// Returns advice for the user after Git has found no merge base with `branch`, such as to fetch more history.
    fn advise_on(&self, branch: &str) -> String {
        let exists =
            |name: &str| git(&self.top, &["rev-parse", "--verify", "--quiet", "--end-of-options", name]).is_ok();
        if self.is_shallow().is_ok_and(|is_shallow| is_shallow) {
            "the clone is shallow, so set `fetch-depth: 0` in CI, or run: git fetch --unshallow origin '+refs/heads/*:refs/remotes/origin/*'".to_owned()
        } else if exists(branch) {
            "both sides must exist and share a commit".to_owned()
        } else if exists(&format!("origin/{branch}")) {
            format!("this clone has {branch} only as origin/{branch}, so give that name")
        } else {
            format!("this clone has no {branch}; fetch it, or name another branch")
        }
    }

    /// Returns whether `revision` is `HEAD` on a branch that has no commit yet.
    fn is_unborn(&self, revision: &str) -> bool {
        revision == "HEAD"
            && git(&self.top, &["rev-parse", "--quiet", "--verify", "HEAD"]).is_err()
            && git(&self.top, &["symbolic-ref", "--quiet", "HEAD"]).is_ok()
    }

    /// Returns the files of `revision` by their absolute paths, including those of checked-out submodules, but not
    /// those that a sparse checkout leaves out. Before the first commit, `HEAD` has none.
    pub(crate) fn files(&self, revision: &str) -> Result<Rc<Blobs>, Failure> {
        if let Some((_, files)) = self.listed.borrow().as_ref().filter(|(listed, _)| listed == revision) {
            return Ok(Rc::clone(files));
        }
        if self.is_unborn(revision) {
            return Ok(Rc::default());
        }
        let mut files = self.files_of(&Rc::from(self.top.as_path()), &self.resolve(revision)?)?;
        files.retain(|file, _| !self.sparse.contains(file));
        let files = Rc::new(files);
        self.listed.replace(Some((revision.to_owned(), Rc::clone(&files))));
        Ok(files)
    }

    fn files_of(&self, home: &Rc<Path>, commit: &str) -> Result<BTreeMap<PathBuf, Blob>, Failure> {
        // In one step, a map is built much faster from sorted entries.
        let mut files = Vec::new();
        for line in output(home, &["ls-tree", "-r", "-z", "--end-of-options", commit])?.split(|&byte| byte == 0) {
            let Some(tab) = line.iter().position(|&byte| byte == b'\t') else { continue };
            let head = String::from_utf8_lossy(&line[..tab]);
            let path = home.join(path_of(&line[tab + 1..]));
            match head.split_whitespace().collect::<Vec<_>>()[..] {
                [mode, "blob", id] => {
                    files.push((path, Blob { id: id.to_owned(), is_link: mode == "120000", home: Rc::clone(home) }));
                }
                // Many submodules have no schemas, so a missing commit is an error only in `check_fetched`.
                [_, "commit", id] if path.join(".git").exists() => match self.files_of(&Rc::from(path.as_path()), id) {
                    Ok(inner) => files.extend(inner),
                    Err(why) => drop(self.unfetched.borrow_mut().insert(path, why)),
                },
                _ => {}
            }
        }
        Ok(files.into_iter().collect())
    }

    /// Fails if `file` lies in a submodule whose earlier commit could not be listed. The file would otherwise seem to
    /// be new, and pass the check.
    pub(crate) fn check_fetched(&self, file: &Path) -> Result<(), Failure> {
        let unfetched = self.unfetched.borrow();
        let Some((folder, why)) = unfetched.iter().find(|(folder, _)| file.starts_with(folder)) else { return Ok(()) };
        let name = folder.display();
        Err(ErrorKind::Usage.because(if git(folder, &["rev-parse", "--git-dir"]).is_ok() {
            format!("the submodule {name} lacks the commit with the earlier versions; fetch its history, or leave it out with --exclude")
        } else {
            format!("the submodule {name} cannot be read: {why}")
        }))
    }

    pub(crate) fn content(&self, blob: &Blob) -> io::Result<Rc<[u8]>> {
        if let Some(content) = self.contents.borrow().get(&blob.id) {
            return Ok(Rc::clone(content));
        }
        let content = Rc::from(self.object(&blob.home, &blob.id, MAX_FILE_BYTES)?.content);
        self.contents.borrow_mut().insert(blob.id.clone(), Rc::clone(&content));
        Ok(content)
    }

    /// Reads an object of the repository or submodule whose top folder is `home`.
    fn object(&self, home: &Rc<Path>, name: &str, max_bytes: u64) -> io::Result<Object> {
        let mut readers = self.readers.borrow_mut();
        let reader = match readers.entry(Rc::clone(home)) {
            Entry::Occupied(running) => running.into_mut(),
            Entry::Vacant(place) => place.insert(ObjectReader::start(home)?),
        };
        reader.read(name, max_bytes)
    }

    /// Returns what [`ignored`] does, but asks Git only once for each folder.
    pub(crate) fn ignored_below(&self, folder: &Path) -> Vec<PathBuf> {
        self.ignored.borrow_mut().entry(folder.to_owned()).or_insert_with(|| ignored(folder)).clone()
    }

    /// Returns the tracked files that differ between a revision and the work tree.
    pub(crate) fn list_edited_files(&self, revision: &str) -> Result<BTreeSet<PathBuf>, Failure> {
        if self.is_unborn(revision) {
            return Ok(BTreeSet::new());
        }
        let revision = self.resolve(revision)?;
        let names =
            output(&self.top, &["diff", "--name-only", "--no-renames", "-z", "--end-of-options", &revision, "--"])?;
        Ok(names
            .split(|&byte| byte == 0)
            .filter(|name| !name.is_empty())
            .map(|name| self.top.join(path_of(name)))
            .collect())
    }

    pub(crate) fn is_shallow(&self) -> Result<bool, Failure> {
        Ok(git(&self.top, &["rev-parse", "--is-shallow-repository"])?.trim() == "true")
    }

    pub(crate) fn check_not_shallow(&self) -> Result<(), Failure> {
        if self.is_shallow()? {
            return Err(
                ErrorKind::Usage.because("a shallow clone lacks the earlier versions; run `git fetch --unshallow`")
            );
        }
        Ok(())
    }

    /// Returns the commits up to `revision` that change one of `paths` or any file with a schema extension, the newest
    /// first. It follows only the first parent of a merge, and reads no file.
    pub(crate) fn history(&self, revision: &str, paths: &[PathBuf]) -> Result<Vec<Commit>, Failure> {
        if self.is_unborn(revision) {
            return Ok(Vec::new());
        }

        self.log(&["--first-parent", "--ignore-submodules=none"], &self.resolve(revision)?, paths)
    }

    /// Returns the commits of `HEAD` and of all that was merged into it, without the merges. Each has those of `paths` and
    /// of the schema files in which it adds or removes a line that may have one of `words`.
    pub(crate) fn changes_mentioning(&self, words: &[&str], paths: &[PathBuf]) -> Result<Vec<Commit>, Failure> {
        let pattern = |word: &&str| word.replace(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_', ".*");
        let search = format!("-G{}", words.iter().map(pattern).collect::<Vec<_>>().join("|"));
        self.log(&["--full-history", "--no-merges", "--text", "--no-textconv", "--no-ext-diff", &search], "HEAD", paths)
    }

    fn log(&self, flags: &[&str], revision: &str, paths: &[PathBuf]) -> Result<Vec<Commit>, Failure> {
        let schemas = ["av*", "proto", "json", "y*ml"].map(|extension| format!(":(icase)*.{extension}"));
        let paths: Vec<_> = paths.iter().map(|path| format!(":(literal){}", path.display())).chain(schemas).collect();
        let mut arguments: Vec<_> =
            "log -m --root --no-renames --no-show-signature --raw --no-abbrev --format=%H -z".split(' ').collect();
        arguments.extend(flags);
        arguments.extend(["--end-of-options", revision, "--"].into_iter().chain(paths.iter().map(String::as_str)));
        let log = output(&self.top, &arguments)?;
        Ok(self.parse_raw_log(&log))
    }

    /// Parses the output of `git log --raw --format=%H -z`, whose records end with a zero byte. Each commit id is
    /// followed by two records for each changed file: `:OLD_MODE NEW_MODE OLD_ID NEW_ID STATUS`, and the file's name.
    fn parse_raw_log(&self, log: &[u8]) -> Vec<Commit> {
        let mut records = log.split(|&byte| byte == 0);
        let mut commits = Vec::<Commit>::new();
        while let Some(record) = records.next() {
            let record = String::from_utf8_lossy(record);
            match record.split_whitespace().collect::<Vec<_>>()[..] {
                [id] => commits.push(Commit {
                    id: id.chars().take(SHORT_ID).collect(),
                    files: Vec::new(),
                    written: Blobs::new(),
                    replaced: Blobs::new(),
                }),
                [old_mode, mode, old_id, id, status] => {
                    let Some((commit, name)) = commits.last_mut().zip(records.next()) else { continue };
                    let file = self.top.join(path_of(name));
                    for (blobs, mode, id) in [(&mut commit.replaced, old_mode, old_id), (&mut commit.written, mode, id)]
                    {
                        let is_plain_file = mode.trim_start_matches(':').starts_with("100");
                        if is_plain_file {
                            let blob = Blob { id: id.to_owned(), is_link: false, home: self.top.as_path().into() };
                            blobs.insert(file.clone(), blob);
                        }
                    }
                    commit.files.push((Edit::of_status(status), file));
                }
                _ => {}
            }
        }
        commits
    }
}

/// Returns the files and folders below `folder` that git ignores. The result is empty if Git fails, as outside a
/// repository. It is also empty if `folder` is ignored as a whole, since the user has named it.
pub(crate) fn ignored(folder: &Path) -> Vec<PathBuf> {
    let listing = git(folder, &["ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory"]);
    if listing.is_err() || git(folder, &["check-ignore", "-q", "."]).is_ok() {
        return Vec::new();
    }
    listing.iter().flat_map(|all| all.split_terminator('\0')).map(|path| folder.join(path)).collect()
}

/// Returns the Git submodules below `folder` that are not checked out, and so are empty folders. Outside a repository
/// there are none. Within one, a failure of Git is an error here, unlike in [`ignored`].
pub(crate) fn empty_submodules(folder: &Path) -> Result<Vec<PathBuf>, Failure> {
    let is_checkout = |folder: &Path| folder.join(".git").exists();
    let mut waiting = Vec::from_iter(folder.ancestors().any(is_checkout).then(|| folder.to_owned()));
    let mut empty = Vec::new();
    while let Some(folder) = waiting.pop() {
        let index = git(&folder, &["ls-files", "-z", "--stage"])?;
        let submodules = index.split('\0').filter_map(|line| line.strip_prefix("160000 ")?.split_once('\t'));
        for path in submodules.map(|(_, name)| folder.join(name)) {
            if is_checkout(&path) {
                waiting.push(path);
            } else if path.read_dir().is_ok_and(|mut entries| entries.next().is_none()) {
                empty.push(path);
            }
        }
    }
    Ok(empty)
}

/// Returns the files below `folder` that Git tracks. The result is empty if Git fails, as outside a repository.
pub(crate) fn tracked(folder: &Path) -> Vec<PathBuf> {
    let listing = git(folder, &["ls-files", "-z"]);
    listing.iter().flat_map(|all| all.split_terminator('\0')).map(|path| folder.join(path)).collect()
}

/// Returns the object id that git gives or would give a file.
pub(crate) fn object_id(file: &Path) -> Result<String, Failure> {
    let folder = file.parent().unwrap_or(file);
    Ok(git(folder, &["hash-object", "--", &file.to_string_lossy()])?.trim().to_owned())
}

/// Converts a file name that Git has printed to a path. On Unix the name need not be UTF-8.
fn path_of(bytes: &[u8]) -> PathBuf {
    #[cfg(unix)]
    let name = <std::ffi::OsStr as std::os::unix::ffi::OsStrExt>::from_bytes(bytes);
    #[cfg(not(unix))]
    let name = String::from_utf8_lossy(bytes).into_owned();
    PathBuf::from(name)
}

fn git(folder: &Path, arguments: &[&str]) -> Result<String, Failure> {
    Ok(String::from_utf8_lossy(&output(folder, arguments)?).into_owned())
}

/// Builds a Git command that runs in `folder`, without the environment variables and user settings that are known to
/// disturb its output. Only single variables and settings are overridden, so that `safe.directory`, credentials and
/// object directories keep working. Every Git process starts here, because a disturbed output could hide an older
/// version of a schema.
fn command(folder: &Path, arguments: &[&str]) -> Command {
    let mut command = Command::new("git");
    command.current_dir(folder);
    for name in REMOVED_VARIABLES {
        command.env_remove(name);
    }
    // Grafts and replacements exist only in one clone, and can hide commits or give a file another content.
    command.env("GIT_GRAFT_FILE", "").arg("--no-replace-objects");
    for setting in FIXED_SETTINGS {
        command.args(["-c", setting]);
    }
    command.args(arguments);
    command
}

fn output(folder: &Path, arguments: &[&str]) -> Result<Vec<u8>, Failure> {
    let done = command(folder, arguments).output().map_err(|error| match error.kind() {
        std::io::ErrorKind::NotFound => "cannot run git: it is not on the PATH; --git needs Git, so install it, or use the Debian image, which has it".to_owned(),
        _ => format!("cannot run git: {error}"),
    })?;
    if !done.status.success() {
        return Err(format!("git: {}", String::from_utf8_lossy(&done.stderr).trim()).into());
    }
    Ok(done.stdout)
}
