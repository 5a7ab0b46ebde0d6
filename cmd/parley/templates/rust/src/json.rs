//! As much JSON as messages and the disk need, so that the engine needs no crate. You need not change it.

pub fn encode(value: &impl Json) -> String {
    let mut out = String::new();
    value.write(&mut out);
    out
}

pub fn decode<T: Json>(text: &str) -> Option<T> {
    T::read(&mut Reader(text))
}

/// A type that can be a field of a message.
pub trait Json: Sized {
    fn write(&self, out: &mut String);
    fn read(reader: &mut Reader) -> Option<Self>;
}

/// Declares structs that are objects in JSON. The field `last_log_index` has the name `lastLogIndex` there.
macro_rules! object {
    ($($(#[$doc:meta])* pub struct $name:ident { $($(#[$field_doc:meta])* pub $field:ident: $type:ty,)* })*) => {$(
        $(#[$doc])*
        #[derive(Clone, Debug, Default, PartialEq, Eq)]
        pub struct $name {
            $($(#[$field_doc])* pub $field: $type,)*
        }

        impl $crate::json::Json for $name {
            fn write(&self, out: &mut String) {
                out.push('{');
                $($crate::json::write_member(out, stringify!($field), &self.$field);)*
                out.push('}');
            }

            fn read(reader: &mut $crate::json::Reader) -> Option<Self> {
                let mut object = Self::default();
                reader.members(|reader, name| {
                    $(if $crate::json::camel_case(stringify!($field)).eq(name.chars()) {
                        object.$field = $crate::json::Json::read(reader)?;
                        return Some(());
                    })*
                    reader.skip_value()
                })?;
                Some(object)
            }
        }
    )*};
}
pub(crate) use object;

pub fn camel_case(name: &str) -> impl Iterator<Item = char> + '_ {
    let before = std::iter::once(' ').chain(name.chars());
    let letters = name.chars().zip(before).filter(|&(c, _)| c != '_');
    letters.map(|(c, before)| if before == '_' { c.to_ascii_uppercase() } else { c })
}

pub fn write_member(out: &mut String, field: &str, value: &impl Json) {
    out.push_str(if out.ends_with('{') { "\"" } else { ",\"" });
    out.extend(camel_case(field));
    out.push_str("\":");
    value.write(out);
}

impl Json for usize {
    fn write(&self, out: &mut String) {
        out.push_str(&self.to_string());
    }

    fn read(reader: &mut Reader) -> Option<Self> {
        reader.word().parse().ok()
    }
}

impl Json for bool {
    fn write(&self, out: &mut String) {
        out.push_str(if *self { "true" } else { "false" });
    }

    fn read(reader: &mut Reader) -> Option<Self> {
        reader.word().parse().ok()
    }
}

impl Json for String {
    fn write(&self, out: &mut String) {
        out.push('"');
        for c in self.chars() {
            match c {
                '"' | '\\' => out.extend(['\\', c]),
                '\0'..='\x1f' => out.push_str(&format!("\\u{:04x}", c as u32)),
                _ => out.push(c),
            }
        }
        out.push('"');
    }

    fn read(reader: &mut Reader) -> Option<Self> {
        reader.take("\"")?;
        let mut units = Vec::new(); // An escape is a unit of UTF-16, which can be half of a character.
        loop {
            match reader.next_char()? {
                '"' => return Some(String::from_utf16_lossy(&units)),
                '\\' => units.push(reader.escape()?),
                c => units.extend_from_slice(c.encode_utf16(&mut [0; 2])),
            }
        }
    }
}

impl<T: Json> Json for Vec<T> {
    fn write(&self, out: &mut String) {
        out.push('[');
        for (i, element) in self.iter().enumerate() {
            out.push_str(if i > 0 { "," } else { "" });
            element.write(out);
        }
        out.push(']');
    }

    fn read(reader: &mut Reader) -> Option<Self> {
        let mut elements = Vec::new();
        if reader.take("null").is_none() {
            reader.list("[", "]", |reader| T::read(reader).map(|element| elements.push(element)))?;
        }
        Some(elements)
    }
}

/// The rest of a text. Each function returns `None` if the text is wrong.
pub struct Reader<'a>(&'a str);

impl Reader<'_> {
    /// Reads an object. `read_value` gets the name of each member.
    pub fn members(&mut self, mut read_value: impl FnMut(&mut Self, &str) -> Option<()>) -> Option<()> {
        self.list("{", "}", |reader| {
            let name = String::read(reader)?;
            reader.take(":")?;
            read_value(reader, &name)
        })
    }

    pub fn skip_value(&mut self) -> Option<()> {
        let mut depth = 0usize;
        loop {
            self.0 = self.0.trim_start();
            match self.0.chars().next()? {
                ',' | '}' if depth == 0 => return Some(()),
                '"' => {
                    String::read(self)?;
                    continue;
                }
                '{' | '[' => depth += 1,
                '}' | ']' => depth = depth.checked_sub(1)?,
                _ => {}
            }
            self.next_char();
        }
    }

    fn list(&mut self, open: &str, close: &str, mut read_element: impl FnMut(&mut Self) -> Option<()>) -> Option<()> {
        self.take(open)?;
        while self.take(close).is_none() {
            read_element(self)?;
            self.take(",");
        }
        Some(())
    }

    fn take(&mut self, token: &str) -> Option<()> {
        self.0 = self.0.trim_start().strip_prefix(token)?;
        Some(())
    }

    fn word(&mut self) -> &str {
        let text = self.0.trim_start();
        self.0 = text.trim_start_matches(|c: char| c.is_ascii_alphanumeric());
        &text[..text.len() - self.0.len()]
    }

    fn next_char(&mut self) -> Option<char> {
        let c = self.0.chars().next()?;
        self.0 = &self.0[c.len_utf8()..];
        Some(c)
    }

    /// Reads what follows a backslash.
    fn escape(&mut self) -> Option<u16> {
        match self.next_char()? {
            'u' => (0..4).try_fold(0, |unit, _| Some(unit << 4 | self.next_char()?.to_digit(16)? as u16)),
            'b' => Some(0x08),
            't' => Some(0x09),
            'n' => Some(0x0a),
            'f' => Some(0x0c),
            'r' => Some(0x0d),
            c => Some(c as u16),
        }
    }
}
