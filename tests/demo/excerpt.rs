//! Filters a client's output down to changes, prices, node progress and results.

use std::collections::BTreeSet;

/// Substrings that identify the provider's messages in Pulumi's output.
const OF_THE_PROVIDER: [&str; 11] = [
    " an hour, ",
    "node-hours",
    "workers are replaced: ",
    "workers: from ",
    " connect ",
    ": ready",
    ": draining",
    "blue/green update",
    "at the same URL",
    " during the update",
    " volumes is kept, ",
];
/// Prefixes of OpenTofu's result lines.
const RESULTS: [&str; 4] = ["Plan: ", "Apply complete", "Destroy complete", "No changes"];
/// Suffixes of Pulumi's result lines, such as `+ 2 to create`.
const COUNTS: [&str; 6] = [" to create", " to update", " to delete", " created", " updated", " deleted"];

/// The filter for one step. It drops duplicates, because an apply repeats its preview and progress lines.
#[derive(Default)]
pub struct Excerpt {
    shown: BTreeSet<String>,
    /// Whether the line before was part of a list in one of OpenTofu's warnings.
    in_list: bool,
}

impl Excerpt {
    /// Returns the part of a line that is worth showing.
    pub fn of(&mut self, line: &str) -> Option<String> {
        self.in_list = line.starts_with("- ") || self.in_list && !line.is_empty();
        let line = line.trim();
        // Pulumi puts the resource and the elapsed time before a line of progress.
        let progress = line.split_once("s) ").filter(|(resource, _)| resource.contains("starburst:index:"));
        let line = progress.map_or(line, |(_, progress)| progress).trim();
        let line = line.split_once("]; ").filter(|_| line.starts_with("[diff: ")).map_or(line, |(_, rest)| rest);
        let is_change = line.starts_with('~') && [" => ", " -> "].iter().any(|arrow| line.contains(arrow));
        let is_count = line.split(' ').nth(1).is_some_and(|word| word.parse::<u32>().is_ok())
            && COUNTS.iter().any(|count| line.ends_with(count));
        // The old groups of a blue/green update. A destroy has a similar line for each of the stack's resources.
        let is_old_group = line.starts_with("group ") && line.ends_with(": deleting");
        let is_relevant = self.in_list
            || is_old_group
            || is_count
            || is_change && !line.contains("known after apply")
            || RESULTS.iter().any(|result| line.starts_with(result))
            || !line.contains("starburst:index:") && OF_THE_PROVIDER.iter().any(|words| line.contains(words));
        (is_relevant && self.shown.insert(line.to_owned())).then(|| line.to_owned())
    }
}

#[cfg(test)]
mod tests {
    use super::Excerpt;

    fn excerpt(output: &str) -> Vec<String> {
        let mut excerpt = Excerpt::default();
        output.lines().filter_map(|line| excerpt.of(line)).collect()
    }

    #[test]
    fn deleted_groups_are_shown_but_not_each_resource() {
        let output =
            " ~  starburst:index:PrestoAlluxioCluster a updating (15s) [diff: ~presto]; group a-Workers-N28: deleting
 -  starburst:index:PrestoAlluxioCluster a deleting (1s) 7 done, 1 in progress; Workers: deleting
 -  starburst:index:PrestoAlluxioCluster a deleting (3s) 10 done, 1 in progress; Workers: deleted
    7 done, 1 in progress; a: deleting
    - 2 deleted";
        assert_eq!(excerpt(output), ["group a-Workers-N28: deleting", "- 2 deleted"]);
    }

    #[test]
    fn progress_of_pulumi_comes_once_and_without_its_seconds() {
        let output = "      ~ workerCount: 3 => 5
 ~  starburst:index:PrestoAlluxioCluster analytics updating (1s) 1 of 9 resources done; Role: creating (AWS::IAM::Role)
 ~  starburst:index:PrestoAlluxioCluster analytics updating (2s) [diff: ~ec2]; 1 of 2 new workers ready; i-1: ready
    1 of 2 new workers ready; i-1: ready
    ~ 1 updated";
        assert_eq!(excerpt(output), ["~ workerCount: 3 => 5", "1 of 2 new workers ready; i-1: ready", "~ 1 updated"]);
    }

    #[test]
    fn a_warning_of_opentofu_keeps_its_wrapped_lines() {
        let output = "  ~ image_id = \"a\" -> (known after apply)\n- workers are replaced: 5\nnodes\n\nStill modifying...\nPlan: 1 to add";
        assert_eq!(excerpt(output), ["- workers are replaced: 5", "nodes", "Plan: 1 to add"]);
    }
}
