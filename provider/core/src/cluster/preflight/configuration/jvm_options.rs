//! Checks the lines that a folder adds to `jvm.config`. The launchers pass each line to Java as one argument.

use starburst_schema::Code;
use starburst_schema::codes::input::{
    PATH_NOT_ON_NODES, PROPERTIES_CONFLICT, PROPERTY_REMOVED, SETTING_NOT_USABLE, WRONG_PROPERTY_VALUE,
};

use super::server_config::{JVM_CONFIG, ServerConfig, Setting, has_own_image};
use crate::cluster::preflight::case::Case;
use crate::failure::{Message, Violation};
use crate::nearest::nearest;
use crate::template::java_flags::{self, Flag};

const IGNORE_UNKNOWN: &str = "-XX:+IgnoreUnrecognizedVMOptions";
/// Prefixes of options that read further options from a file.
const INCLUDES: [&str; 3] = ["@", "-XX:Flags=", "-XX:VMOptionsFile="];
/// Prefixes of flags that have their own syntax.
const OF_FLIGHT_RECORDER: [&str; 2] = ["-XX:FlightRecorderOptions", "-XX:StartFlightRecording"];
const SIZES: [&str; 4] = ["-Xmn", "-Xms", "-Xmx", "-Xss"];
/// Options that are often tuned, with the bounds beyond which neither Java 17 nor 25 starts the engine.
const BOUNDS: [(&str, &str, &str); 7] = [
    ("-Xms", "1m", ""),
    ("-Xmx", "1m", ""),
    ("-Xss", "128k", ""),
    ("-XX:G1HeapRegionSize=", "", "512m"),
    ("-XX:MaxMetaspaceSize=", "1m", ""),
    ("-XX:ParallelGCThreads=", "1", ""),
    ("-XX:ReservedCodeCacheSize=", "1m", "2g"),
];
/// The kinds of flags that need another flag before them.
const UNLOCKS: [(&str, &str); 2] =
    [("diagnostic", "-XX:+UnlockDiagnosticVMOptions"), ("experimental", "-XX:+UnlockExperimentalVMOptions")];
const G1: &str = "UseG1GC";
const COLLECTORS: [&str; 7] =
    [G1, "UseConcMarkSweepGC", "UseEpsilonGC", "UseParallelGC", "UseSerialGC", "UseShenandoahGC", "UseZGC"];
/// Directories that the engine's user can write to.
const WRITABLE: [&str; 4] = ["/opt/starburst/data/", "/tmp/", "/var/tmp/", "/dev/"];
/// A file with more lines is some other file.
const MAX_OPTIONS: usize = 200;
const ONE_PER_LINE: &str = "write one option on each line, with no comment or space after it";

/// What is wrong with a line. It never repeats a value, which may be secret.
struct Problem {
    code: &'static Code,
    /// Whether Java is known not to start.
    is_refused: bool,
    what: String,
    instead: String,
}

fn refused(code: &'static Code, what: impl Into<String>, instead: impl Into<String>) -> Problem {
    Problem { code, is_refused: true, what: what.into(), instead: instead.into() }
}

/// Returns the options with which Java does not start, or may not.
pub fn violations(case: &Case<'_>, config: &ServerConfig) -> Vec<Violation> {
    let options = lines(config);
    let texts = Vec::from_iter(options.iter().map(|option| option.value.trim_end()));
    let is_certain = config.is_untried
        && !texts.iter().any(|text| *text == IGNORE_UNKNOWN || INCLUDES.iter().any(|start| text.starts_with(start)));
    let violation = |(index, (option, text)): (usize, (&Setting, &&str))| {
        let before = texts.get(..index).unwrap_or_default();
        let problem = syntax(text, before)
            .or_else(|| of_flag(text, before, config.engine.java()))
            .filter(|problem| *problem.code != PROPERTY_REMOVED || !texts.contains(&IGNORE_UNKNOWN))
            .or_else(|| out_of_bounds(text, &texts))
            .or_else(|| second_collector(text, before, &texts))
            .or_else(|| log_file(text, has_own_image(case)))
            .or_else(|| text_after_value(text))?;
        let is_refused = is_certain && problem.is_refused;
        Some(option.violation(problem.code, is_refused, &problem.what, Message::new(problem.instead)))
    };
    options.iter().zip(&texts).enumerate().take(MAX_OPTIONS).filter_map(violation).collect()
}

/// Returns the last line with this option, without the option's name.
pub fn last(config: &ServerConfig, name: &str) -> Option<Setting> {
    let option = lines(config).into_iter().rfind(|option| option.value.starts_with(name))?;
    Some(Setting { value: option.value.strip_prefix(name)?.trim_end().to_owned(), ..option })
}

/// Parses a size such as `16G`. Source: the manual of `java`, option `-Xmx`.
pub fn bytes(text: &str) -> Option<f64> {
    let digits = text.trim_end_matches(|character: char| character.is_ascii_alphabetic());
    let unit = text.get(digits.len()..)?.to_lowercase();
    let (power, _) = (0..).zip(["", "k", "m", "g", "t"]).find(|(_, own)| *own == unit)?;
    Some(digits.parse::<u64>().ok()? as f64 * 1024_f64.powi(power))
}

fn lines(config: &ServerConfig) -> Vec<Setting> {
    let text = config.text(JVM_CONFIG);
    let all = text.lines().map(str::trim_start).zip(1..);
    all.filter(|(line, _)| !line.is_empty() && !line.starts_with('#'))
        .map(|(line, number)| Setting::in_file(&config.folder, JVM_CONFIG, number, line.to_owned()))
        .collect()
}

fn syntax(option: &str, before: &[&str]) -> Option<Problem> {
    if !option.starts_with('-') {
        let is_value = before.last().is_some_and(|last| {
            ["-cp", "-classpath", "-p"].contains(last) || last.starts_with("--") && !last.contains('=')
        });
        let instead = "start an option with a plain hyphen, and a comment with #";
        return (!is_value && !option.starts_with('@'))
            .then(|| refused(&SETTING_NOT_USABLE, "Java does not start, because this is not an option", instead));
    }
    let word = option.split_whitespace().next().unwrap_or_default();
    let is_switch = word.starts_with("-XX:+") || word.starts_with("-XX:-");
    let has_value = word.starts_with("-D") || word.contains(['=', ':']) && !is_switch;
    if word != option && !has_value {
        let what = "Java reads the whole line as one option, and does not start";
        return Some(refused(&SETTING_NOT_USABLE, what, ONE_PER_LINE));
    }
    SIZES.iter().find_map(|name| option.strip_prefix(name)).filter(|size| !is_size(size)).map(|_| {
        let instead = "write a whole number with k, m or g and nothing after it, such as 16G";
        refused(&WRONG_PROPERTY_VALUE, "Java cannot read this size", instead)
    })
}

fn is_size(text: &str) -> bool {
    bytes(text).is_some() || text.starts_with("0x")
}

fn of_flag(option: &str, before: &[&str], java: &'static str) -> Option<Problem> {
    let gone =
        |name: &str| refused(&PROPERTY_REMOVED, format!("Java {java} does not start with {name}"), "remove the line");
    if option == "-Djava.security.manager=allow" && ["11", "25"].contains(&java) {
        return Some(gone(option));
    }
    let is_special = INCLUDES.iter().chain(&OF_FLIGHT_RECORDER).any(|start| option.starts_with(start));
    let text = option.strip_prefix("-XX:").filter(|_| !is_special)?;
    let switched = text.strip_prefix(['+', '-']);
    let text = switched.unwrap_or(text);
    let (name, value) = text.split_once('=').map_or((text, None), |(name, value)| (name, Some(value)));
    let name = name.trim_end_matches([':', '+']);
    let Some(Flag { kind, form, .. }) = java_flags::all(java).find(|flag| flag.name == name) else {
        return unknown(name, java);
    };
    if kind == "gone" {
        return Some(gone(name));
    }
    let unlock = UNLOCKS.iter().find(|(own, unlock)| *own == kind && !unlock.ends_with(name));
    if let Some((_, unlock)) = unlock.filter(|(_, unlock)| !before.contains(unlock)) {
        let what = format!("{name} is {kind}, so Java does not start with it alone");
        return Some(refused(&SETTING_NOT_USABLE, what, format!("add the line {unlock} before it")));
    }
    let is_number = |value: &str| is_size(value.trim_start_matches('-')) || value.parse::<f64>().is_ok();
    let instead = match form {
        "switch" if switched.is_none() || value.is_some() => format!("write -XX:+{name} or -XX:-{name}"),
        "number" if switched.is_some() || !value.is_some_and(is_number) => {
            format!("write -XX:{name}=NUMBER, with nothing after it but k, m or g for a size")
        }
        "text" if switched.is_some() || value.is_none() => format!("write -XX:{name}=VALUE"),
        _ => return None,
    };
    Some(refused(&WRONG_PROPERTY_VALUE, format!("Java cannot read the value of {name}"), instead))
}

/// Another vendor's Java, or that for arm64, may have the flag.
fn unknown(name: &str, java: &'static str) -> Option<Problem> {
    java_flags::all(java).next()?;
    let known = java_flags::all(java).filter(|flag| flag.form != "-").map(|flag| flag.name);
    let near = nearest(name, known);
    Some(Problem {
        code: &PROPERTY_REMOVED,
        is_refused: false,
        what: format!("Java {java} may not have this flag, and does not start then"),
        instead: near.map_or_else(|| "check its name".to_owned(), |near| format!("use {near}")),
    })
}

/// Only the last line with an option counts. Zero selects the default of two sizes.
fn out_of_bounds(option: &str, all: &[&str]) -> Option<Problem> {
    let (name, least, most) = BOUNDS.into_iter().find(|(name, ..)| option.starts_with(name))?;
    let counts =
        all.iter().rfind(|one| one.starts_with(name)) == Some(&option) && !["-Xms0", "-Xss0"].contains(&option);
    let value = bytes(option.strip_prefix(name)?).filter(|_| counts)?;
    let too_small = bytes(least).filter(|least| value < *least).map(|_| format!("below {least}"));
    let bound = too_small.or_else(|| bytes(most).filter(|most| value > *most).map(|_| format!("above {most}")))?;
    let what = format!("Java does not start with {} {bound}", name.trim_end_matches('='));
    Some(refused(&WRONG_PROPERTY_VALUE, what, "correct the value; a size without k, m or g is in bytes"))
}

fn second_collector(option: &str, before: &[&str], all: &[&str]) -> Option<Problem> {
    let has = |options: &[&str], sign: char, name: &str| options.contains(&format!("-XX:{sign}{name}").as_str());
    let mut kept = COLLECTORS.into_iter().filter(|name| !has(all, '-', name));
    let own = kept.clone().find(|name| has(&[option], '+', name))?;
    let other = kept.find(|name| *name != own && has(before, '+', name))?;
    let what = format!("Java does not start with both {own} and {other}");
    Some(refused(&PROPERTIES_CONFLICT, what, format!("add the line -XX:-{other}")))
}

fn log_file(option: &str, has_own_image: bool) -> Option<Problem> {
    let output = option.strip_prefix("-Xloggc:").or_else(|| option.strip_prefix("-Xlog:")?.split(':').nth(1))?;
    let file = output.trim_start_matches("file=").trim_start_matches('"');
    (file.starts_with('/') && !WRITABLE.iter().any(|directory| file.starts_with(directory))).then(|| Problem {
        code: &PATH_NOT_ON_NODES,
        is_refused: !has_own_image && file.starts_with("/var/log/") && !file.starts_with("/var/log/starburst/"),
        what: "Java does not start unless it can write to the directory of this log".to_owned(),
        instead: "use a file in /opt/starburst/data".to_owned(),
    })
}

/// A value may contain spaces, so Java takes a comment or a second option as part of it.
fn text_after_value(option: &str) -> Option<Problem> {
    let is_separate = |word: &str| ["#", "-X", "-D", "--add-"].iter().any(|start| word.starts_with(start));
    option.split_whitespace().skip(1).any(is_separate).then(|| Problem {
        code: &SETTING_NOT_USABLE,
        is_refused: false,
        what: "Java reads the rest of the line as part of the first option's value".to_owned(),
        instead: ONE_PER_LINE.to_owned(),
    })
}
