//! Maximum bipartite matching by the Hopcroft-Karp algorithm, for pairing the branches of two JSON Schemas.

use std::collections::VecDeque;

/// Computes a maximum bipartite matching, and returns the partner of each left vertex. `edges` lists the right vertices
/// that fit each left one, and `right` is the number of right vertices.
pub(super) fn maximum(edges: &[Vec<usize>], right: usize) -> Vec<Option<usize>> {
    let mut partner_of_left: Vec<Option<usize>> = vec![None; edges.len()];
    let mut partner_of_right: Vec<Option<usize>> = vec![None; right];
    while let Some(mut levels) = levels(edges, &partner_of_left, &partner_of_right) {
        let mut next_edge = vec![0; edges.len()];
        for start in 0..edges.len() {
            if partner_of_left[start].is_none() {
                augment(start, edges, &mut levels, &mut next_edge, &mut partner_of_left, &mut partner_of_right);
            }
        }
    }
    partner_of_left
}

/// The breadth-first step of the Hopcroft-Karp algorithm. Returns how many exchanges of partners each left vertex is
/// away from an unmatched one, or `None` if no unmatched right vertex can be reached.
fn levels(
    edges: &[Vec<usize>],
    partner_of_left: &[Option<usize>],
    partner_of_right: &[Option<usize>],
) -> Option<Vec<Option<usize>>> {
    let mut levels: Vec<Option<usize>> = partner_of_left.iter().map(|partner| partner.is_none().then_some(0)).collect();
    let mut queue: VecDeque<usize> = (0..edges.len()).filter(|left| levels[*left].is_some()).collect();
    let mut reached = false;
    while let Some(left) = queue.pop_front() {
        let level = levels[left].unwrap_or(0);
        for place in &edges[left] {
            match partner_of_right[*place] {
                None => reached = true,
                Some(rival) if levels[rival].is_none() => {
                    levels[rival] = Some(level + 1);
                    queue.push_back(rival);
                }
                Some(_) => {}
            }
        }
    }
    reached.then_some(levels)
}

/// Tries to find a partner for the left vertex `start`, by the depth-first step of the Hopcroft-Karp algorithm.
///
/// A vertex may take the partner of a rival on the next of the `levels`, which then needs another one. If such a path
/// ends at a free right vertex, each vertex on it gets its new partner. `next_edge` has the edge that each vertex
/// tries.
fn augment(
    start: usize,
    edges: &[Vec<usize>],
    levels: &mut [Option<usize>],
    next_edge: &mut [usize],
    partner_of_left: &mut [Option<usize>],
    partner_of_right: &mut [Option<usize>],
) {
    let mut path = vec![start];
    while let Some(left) = path.last().copied() {
        let Some(right) = edges[left].get(next_edge[left]).copied() else {
            // This vertex is a dead end. Without a level, no later path enters it.
            levels[left] = None;
            path.pop();
            if let Some(previous) = path.last() {
                next_edge[*previous] += 1;
            }
            continue;
        };

        match partner_of_right[right] {
            None => {
                // Each vertex takes the partner of the next one on the path, so the matching grows by one pair.
                for left in path.iter().rev() {
                    let right = edges[*left][next_edge[*left]];
                    partner_of_left[*left] = Some(right);
                    partner_of_right[right] = Some(*left);
                }
                return;
            }
            Some(rival) if levels[rival].is_some() && levels[rival] == levels[left].map(|level| level + 1) => {
                path.push(rival);
            }
            Some(_) => next_edge[left] += 1,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn size(edges: &[&[usize]], right: usize) -> usize {
        let edges: Vec<Vec<usize>> = edges.iter().map(|list| list.to_vec()).collect();
        let matched = maximum(&edges, right);
        let partners: Vec<usize> = matched.iter().flatten().copied().collect();
        let mut once = partners.clone();
        once.sort_unstable();
        once.dedup();
        assert_eq!(once.len(), partners.len());
        assert!(matched.iter().zip(&edges).all(|(partner, list)| partner.is_none_or(|place| list.contains(&place))));
        partners.len()
    }

    #[test]
    fn sizes() {
        assert_eq!(size(&[], 0), 0);
        assert_eq!(size(&[&[], &[0]], 1), 1);
        // Taking the first that fits would leave the second without.
        assert_eq!(size(&[&[0, 1], &[0]], 2), 2);
        assert_eq!(size(&[&[0, 1], &[0, 2], &[0], &[1, 2, 3]], 4), 4);
        assert_eq!(size(&[&[0], &[0], &[0, 1]], 3), 2);
        let all: Vec<usize> = (0..50).collect();
        let rows: Vec<&[usize]> = (0..50).map(|row| &all[row..]).collect();
        assert_eq!(size(&rows, 50), 50);
    }
}
