//! Lists the files of one commit after another, without a Git process for each.
//!
//! Git lists only the first commit. Each further listing is the previous one, with the folders read again whose tree
//! objects differ. So a commit costs as much as it has changed, however large the repository is.

use super::{Blob, Blobs, Commit, Repository, below, path_of};
use registrar_client::Failure;
use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::rc::Rc;

/// What an entry of a tree object is.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    File,
    Link,
    Folder,
    Submodule,
}

impl Kind {
    fn of_mode(mode: &[u8]) -> Self {
        match mode {
            // Some old tools wrote the leading zero.
            b"40000" | b"040000" => Self::Folder,
            b"120000" => Self::Link,
            b"160000" => Self::Submodule,
            _ => Self::File,
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
struct Entry<'a> {
    kind: Kind,
    id: &'a [u8],
}

/// A tree object, which lists one folder. Each entry has a mode, a space, a name, a zero byte and a binary object id.
#[derive(Default)]
struct Tree {
    content: Vec<u8>,
    /// The length of an object id, which depends on the repository's hash function.
    id_bytes: usize,
}

impl Tree {
    fn entries(&self) -> io::Result<BTreeMap<&[u8], Entry<'_>>> {
        let mut entries = Vec::new();
        let mut rest = self.content.as_slice();
        while !rest.is_empty() {
            let damaged = || io::Error::other("git has a damaged tree object");
            let (mode, after_mode) = split_at_byte(rest, b' ').ok_or_else(damaged)?;
            let (name, after_name) = split_at_byte(after_mode, 0).ok_or_else(damaged)?;
            let (id, after_id) = after_name.split_at_checked(self.id_bytes).ok_or_else(damaged)?;
            entries.push((name, Entry { kind: Kind::of_mode(mode), id }));
            rest = after_id;
        }
        Ok(entries.into_iter().collect())
    }
}

fn split_at_byte(bytes: &[u8], separator: u8) -> Option<(&[u8], &[u8])> {
    let at = bytes.iter().position(|&byte| byte == separator)?;
    Some((&bytes[..at], &bytes[at + 1..]))
}

/// A folder whose files have to be listed again, with Git's names of its tree objects.
struct ChangedFolder {
    path: PathBuf,
    /// `None` if the listing has no files in this folder yet.
    old_tree: Option<String>,
    new_tree: String,
}

/// Lists the files of commits, as [`Repository::files`] does. It is quickest if consecutive commits are similar.
pub(crate) struct CommitFiles<'a> {
    repository: &'a Repository,
    /// The id and the files of the commit that was listed last.
    listed: Option<(String, Rc<Blobs>)>,
    /// The tree objects that the last listing has read, by their names. The next one mostly compares with these.
    trees: BTreeMap<String, Tree>,
}

impl<'a> CommitFiles<'a> {
    pub(crate) const fn new(repository: &'a Repository) -> Self {
        Self { repository, listed: None, trees: BTreeMap::new() }
    }

    /// Returns the files of `commit`. Drop them before the next call, or it has to copy them.
    pub(crate) fn of(&mut self, commit: &Commit) -> Result<Rc<Blobs>, Failure> {
        let files = match self.listed.take() {
            None => self.repository.files(&commit.id)?,
            Some((previous, mut files)) => {
                let path = self.repository.top.clone();
                let top = ChangedFolder { path, old_tree: Some(tree_of(&previous)), new_tree: tree_of(&commit.id) };
                let mut known = std::mem::take(&mut self.trees);
                self.update(Rc::make_mut(&mut files), top, &mut known)
                    .map_err(|why| format!("cannot list the files of the commit {}: {why}", commit.id))?;
                files
            }
        };
        self.listed = Some((commit.id.clone(), Rc::clone(&files)));
        Ok(files)
    }

    /// Brings the `files` below `top`, the top folder of the repository or of a submodule, to its new tree. Old trees
    /// are taken from `known` if it has them.
    fn update(&mut self, files: &mut Blobs, top: ChangedFolder, known: &mut BTreeMap<String, Tree>) -> io::Result<()> {
        let home = Rc::from(top.path.as_path());
        let mut waiting = vec![top];
        while let Some(ChangedFolder { path, old_tree, new_tree }) = waiting.pop() {
            let old = match old_tree {
                Some(name) => known.remove(&name).map_or_else(|| self.read_tree(&home, &name), Ok)?,
                None => Tree::default(),
            };
            let new = self.read_tree(&home, &new_tree)?;
            waiting.extend(self.update_folder(files, &home, &path, [&old, &new])?);
            self.trees.insert(new_tree, new);
        }
        Ok(())
    }

    /// Applies the differences between two trees of `folder` to `files`, and returns the changed folders in it.
    fn update_folder(
        &mut self,
        files: &mut Blobs,
        home: &Rc<Path>,
        folder: &Path,
        [old, new]: [&Tree; 2],
    ) -> io::Result<Vec<ChangedFolder>> {
        let mut old_entries = old.entries()?;
        let mut changed_folders = Vec::new();
        for (name, entry) in new.entries()? {
            let before = old_entries.remove(name);
            if before == Some(entry) {
                continue;
            }

            let (path, id) = (folder.join(path_of(name)), hex::encode(entry.id));
            let old_folder = before.filter(|before| before.kind == Kind::Folder && entry.kind == Kind::Folder);
            if old_folder.is_none() {
                remove_below(files, &path);
            }
            match entry.kind {
                Kind::Folder => {
                    let old_tree = old_folder.map(|before| hex::encode(before.id));
                    changed_folders.push(ChangedFolder { path, old_tree, new_tree: id });
                }
                Kind::Submodule => self.add_submodule(files, path, &id),
                Kind::File | Kind::Link if self.repository.sparse.contains(&path) => {}
                Kind::File | Kind::Link => {
                    files.insert(path, Blob { id, is_link: entry.kind == Kind::Link, home: Rc::clone(home) });
                }
            }
        }
        for name in old_entries.into_keys() {
            remove_below(files, &folder.join(path_of(name)));
        }
        Ok(changed_folders)
    }

    /// Adds the files that the submodule at `path` has in its `commit`, if it is checked out. Many submodules have no
    /// schemas, so a missing commit is an error only in [`Repository::check_fetched`].
    fn add_submodule(&mut self, files: &mut Blobs, path: PathBuf, commit: &str) {
        if !path.join(".git").exists() {
            return;
        }
        let top = ChangedFolder { path: path.clone(), old_tree: None, new_tree: tree_of(commit) };
        if let Err(why) = self.update(files, top, &mut BTreeMap::new()) {
            remove_below(files, &path);
            self.repository.unfetched.borrow_mut().insert(path, why.to_string().into());
        }
    }

    fn read_tree(&self, home: &Rc<Path>, name: &str) -> io::Result<Tree> {
        let object = self.repository.object(home, name, u64::MAX)?;
        Ok(Tree { content: object.content, id_bytes: object.id.len() / 2 })
    }
}

/// Returns Git's name for the tree of a commit's top folder.
fn tree_of(commit: &str) -> String {
    format!("{commit}^{{tree}}")
}

/// Removes the file at `path`, or all files in the folder there.
fn remove_below(files: &mut Blobs, path: &Path) {
    for file in below(files, path).cloned().collect::<Vec<_>>() {
        files.remove(&file);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::files::git::git;
    use std::fs;

    fn commit(folder: &Path) {
        git(folder, &["init", "-q"]).unwrap();
        git(folder, &["add", "-A"]).unwrap();
        let author = ["-c", "user.name=A", "-c", "user.email=a@example.com"];
        git(folder, &[&author[..], &["commit", "--no-gpg-sign", "--no-verify", "-m", "Change"]].concat()).unwrap();
    }

    fn write(file: &Path, text: &str) {
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(file, text).unwrap();
    }

    fn described(files: &Blobs) -> Vec<(&PathBuf, &str, bool, &Path)> {
        files.iter().map(|(file, blob)| (file, blob.id.as_str(), blob.is_link, &*blob.home)).collect()
    }

    #[test]
    fn each_listing_equals_that_of_git_as_files_become_folders_links_and_submodules() {
        let folder = tempfile::tempdir().unwrap();
        let top = folder.path().canonicalize().unwrap();
        let [changing, submodule] = ["a/b", "module"].map(|name| top.join(name));
        for name in ["a/b", "a/b.json", "a/b c", "same/x", "twin/x"] {
            write(&top.join(name), "first");
        }
        commit(&top);

        fs::remove_file(&changing).unwrap();
        write(&changing.join("c/d"), "second");
        write(&top.join("twin/x"), "second");
        commit(&top);

        fs::remove_dir_all(&changing).unwrap();
        std::os::unix::fs::symlink("../same", &changing).unwrap();
        commit(&top);

        for name in ["inner/one", "two"] {
            write(&submodule.join(name), name);
            commit(&submodule);
            commit(&top);
        }

        fs::remove_dir_all(top.join("a")).unwrap();
        commit(&top);

        let repository = Repository::around(&top).unwrap();
        let commits = repository.history("HEAD", std::slice::from_ref(&top)).unwrap();
        assert_eq!(commits.len(), 6);
        let mut commit_files = CommitFiles::new(&repository);
        for commit in commits.iter().chain(commits.iter().rev()).chain(commits.iter().step_by(3)) {
            let (files, of_git) = (commit_files.of(commit).unwrap(), repository.files(&commit.id).unwrap());
            assert_eq!(described(&files), described(&of_git), "{}", commit.id);
        }
    }
}
