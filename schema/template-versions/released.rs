// Written by `sdk-gen freeze`. A released version is never changed or removed.
&[
    Version { number: 1, body: include_str!("1.yaml"), json: None, fixed: None },
    Version { number: 2, body: include_str!("2.yaml"), json: None, fixed: None },
    Version { number: 3, body: include_str!("3.yaml"), json: Some(include_str!("3.json")), fixed: Some(include_str!("3.fixed.json")) },
    Version { number: 4, body: include_str!("4.yaml"), json: Some(include_str!("4.json")), fixed: Some(include_str!("4.fixed.json")) },
    Version { number: 5, body: include_str!("5.yaml"), json: Some(include_str!("5.json")), fixed: Some(include_str!("5.fixed.json")) },
    Version { number: 6, body: include_str!("6.yaml"), json: Some(include_str!("6.json")), fixed: Some(include_str!("6.fixed.json")) },
]
