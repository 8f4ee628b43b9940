//! Finds out how much memory the process may use, from the files in which Linux says so.

use std::path::{Path, PathBuf};

/// Returns the least of the machine's memory and the limits of the process's control groups, in bytes. Returns `None`
/// on a system that has none of these files, such as macOS.
pub(crate) fn memory_limit() -> Option<u64> {
    // Which of the files exist depends on the system, so a failed read only means that this one sets no limit.
    least_limit(|file| std::fs::read_to_string(file).ok())
}

fn least_limit(read: impl Fn(&Path) -> Option<String>) -> Option<u64> {
    let groups = read(Path::new("/proc/self/cgroup")).unwrap_or_default();
    // A group without a limit has `max` in its file, or a huge number.
    let limits = groups.lines().flat_map(limit_files).filter_map(|file| read(&file)?.trim().parse::<u64>().ok());
    limits.chain(read(Path::new("/proc/meminfo")).as_deref().and_then(total_memory)).min()
}

/// Returns the files with the memory limits of the group in a line of `/proc/self/cgroup`, and of the groups above it.
/// A container may see its own group as the topmost.
fn limit_files(line: &str) -> Vec<PathBuf> {
    let (mount, name, group) = match line.splitn(3, ':').collect::<Vec<_>>()[..] {
        [_, "", group] => ("/sys/fs/cgroup", "memory.max", group),
        [_, "memory", group] => ("/sys/fs/cgroup/memory", "memory.limit_in_bytes", group),
        _ => return Vec::new(),
    };
    Path::new(group.trim_start_matches('/')).ancestors().map(|group| Path::new(mount).join(group).join(name)).collect()
}

fn total_memory(meminfo: &str) -> Option<u64> {
    let total = meminfo.lines().find_map(|line| line.strip_prefix("MemTotal:"))?;
    total.trim().strip_suffix(" kB")?.parse::<u64>().ok()?.checked_mul(1_024)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn limit_with(groups: &str, limits: &[(&str, &str)]) -> Option<u64> {
        least_limit(|file| match file.to_str()? {
            "/proc/self/cgroup" => Some(groups.to_owned()),
            "/proc/meminfo" => Some("MemTotal:        1000 kB\nMemFree:          10 kB\n".to_owned()),
            _ => {
                let below = file.strip_prefix("/sys/fs/cgroup").ok()?;
                limits.iter().find(|(name, _)| below == Path::new(name)).map(|(_, text)| format!("{text}\n"))
            }
        })
    }

    #[test]
    fn the_lowest_limit_of_a_group_or_of_one_above_it_holds() {
        assert_eq!(limit_with("0::/\n", &[("memory.max", "500")]), Some(500));
        assert_eq!(limit_with("0::/a/b\n", &[("a/b/memory.max", "max"), ("a/memory.max", "400")]), Some(400));
        assert_eq!(limit_with("0::/a/b\n", &[("a/b/memory.max", "300"), ("a/memory.max", "400")]), Some(300));
        assert_eq!(limit_with("5:cpu:/\n4:memory:/docker/a\n", &[("memory/memory.limit_in_bytes", "200")]), Some(200));
    }

    #[test]
    fn without_a_lower_limit_the_memory_of_the_machine_holds() {
        assert_eq!(limit_with("0::/\n", &[("memory.max", "max")]), Some(1_024_000));
        let unlimited = [("memory/memory.limit_in_bytes", "9223372036854771712")];
        assert_eq!(limit_with("4:memory:/\n", &unlimited), Some(1_024_000));
        assert_eq!(least_limit(|_| None), None);
    }
}
