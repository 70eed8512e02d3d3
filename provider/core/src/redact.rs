//! Removes secrets from the text of a message. A rule may quote only a part of a value, such as the host of a URL.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use starburst_schema::{PROVIDER_CONFIG, fields};

const MASK: &str = "[secret]";
/// Minimum length of a secret, or a part of one, to search for. Shorter values match too many unrelated strings.
pub const MIN_SECRET_LENGTH: usize = 4;

/// The words in the help texts of the inputs. Messages use them too, as in `arn:aws:secretsmanager:…`.
static PUBLIC_WORDS: LazyLock<BTreeSet<String>> = LazyLock::new(|| {
    let rows = fields::all_rows().into_iter().chain(PROVIDER_CONFIG);
    rows.flat_map(|row| row.doc.split(is_separator)).map(str::to_lowercase).collect()
});

/// Masks each secret, and each other word that is a part of one, in any case.
pub fn secrets(text: &str, secrets: &[String]) -> String {
    if secrets.is_empty() {
        return text.to_owned();
    }
    let text = secrets.iter().fold(text.to_owned(), |text, secret| mask(&text, secret));
    let all = secrets.join("\n").to_lowercase();
    words(&text, |word| {
        let word = word.to_lowercase();
        word.len() >= MIN_SECRET_LENGTH && !PUBLIC_WORDS.contains(&word) && all.contains(&word)
    })
}

/// Masks a secret together with the rest of its word, which would let a reader guess it.
fn mask(text: &str, secret: &str) -> String {
    let mut parts = text.split(secret);
    let mut masked = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        masked.truncate(masked.trim_end_matches(char::is_alphanumeric).len());
        masked.extend([MASK, part.trim_start_matches(char::is_alphanumeric)]);
    }
    masked
}

/// Masks the selected words.
pub fn words(text: &str, is_secret: impl Fn(&str) -> bool) -> String {
    let parts = text.split_inclusive(is_separator).flat_map(|part| {
        let word = part.trim_end_matches(is_separator);
        [if !word.is_empty() && is_secret(word) { MASK } else { word }, &part[word.len()..]]
    });
    parts.collect()
}

fn is_separator(character: char) -> bool {
    !character.is_alphanumeric() && !matches!(character, '-' | '_')
}

#[cfg(test)]
mod tests {
    #[test]
    fn masks_parts_of_a_secret() {
        let secret = ["https://Vault-7.example/x".to_owned()];
        assert_eq!(super::secrets("`vault-7` needs https", &secret), "`[secret]` needs https");
    }

    #[test]
    fn the_rest_of_a_word_is_masked_too() {
        let secrets = ["r5.4xlarg".to_owned(), "other".to_owned()];
        assert_eq!(super::secrets("use `r5.4xlarge` or another", &secrets), "use `[secret]` or [secret]");
    }
}
