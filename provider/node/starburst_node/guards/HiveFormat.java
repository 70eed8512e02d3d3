import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/**
 * Knows which values a Hive table's text files cannot store. Values are those of `Type.getObjectValue`. Delimiters are
 * bytes, so the text of a file has one character for each byte.
 */
final class HiveFormat {
    // One for each level of nesting. Properties can replace the first three.
    private static final String DELIMITERS = "\1\2\3\4\5\6\7\10\13\16\17\20\21\22\23\24\25\26\27\30\31\32\34\35\36\37";
    private static final String BYTE_ORDER_MARK = "\357\273\277";

    interface Rule {
        void check(Object value) throws Throwable;
    }

    private interface Encoder {
        String text(Object value) throws Throwable;
    }

    /** Its message gives the reason and the remedy. */
    static final class Changed extends Exception {
        Changed(String message) {
            super(message);
        }
    }

    private final String format;
    private final Map<?, ?> properties;
    private final int columns;
    private final String delimiters;
    private final String nullMarker;

    HiveFormat(String format, Map<?, ?> properties, int columns) {
        this.format = format;
        this.properties = properties;
        this.columns = columns;
        delimiters = delimiter(property("field.delim", property("serialization.format", "")), '\1')
                + delimiter(property("collection.delim", property("colelction.delim", "")), '\2')
                + delimiter(property("mapkey.delim", ""), '\3')
                + DELIMITERS.substring(3);
        nullMarker = bytes(property("serialization.null.format", "\\N"));
    }

    /** Returns null if the format stores every value of the column at this place. */
    Rule rule(Object type, int place) throws Throwable {
        boolean takesRest = place == columns - 1 && property("serialization.last.column.takes.rest", "").equalsIgnoreCase("true");
        String separator = takesRest ? "" : delimiters.substring(0, 1);
        switch (format) {
            case "TEXTFILE":
                return inLine(encoder(type, 1, separator), place);
            case "SEQUENCEFILE":
                return encoder(type, 1, separator)::text;
            case "RCTEXT":
                return encoder(type, 1, "")::text;
            case "CSV":
                return inLine(csv(), place);
            case "JSON":
                // Trino refuses NaN itself.
                return type.toString().matches(HiveValues.IS_PRESTODB ? ".*(varbinary|double|real).*" : ".*varbinary.*") ? this::checkJson : null;
            default:
                return null;
        }
    }

    private Rule inLine(Encoder encoder, int place) {
        boolean canStartFile = place == 0 && property("skip.header.line.count", "0").equals("0");
        return value -> {
            String text = encoder.text(value);
            require(text.indexOf('\n') < 0 && text.indexOf('\r') < 0, "a line break");
            require(!(canStartFile && text.startsWith(BYTE_ORDER_MARK)), "a byte order mark at the start of a row");
        };
    }

    /** Follows Hive's `LazySimpleSerDe`. The value lies between the delimiters `around`. */
    private Encoder encoder(Object type, int level, String around) throws Throwable {
        String kind = type.getClass().getSimpleName();
        Encoder encoder = kind.matches("(Array|Map|Row)Type") ? nested(type, kind, level, around) : scalar(kind, around);
        return value -> {
            if (value == null) {
                return nullMarker;
            }
            String text = encoder.text(value);
            if (text.equals(nullMarker)) {
                throw changed(value instanceof List ? "an array or row like this one, which would be read as NULL"
                        : "the text '" + nullMarker + "', which would be read as NULL");
            }
            return text;
        };
    }

    private Encoder nested(Object type, String kind, int level, String around) throws Throwable {
        var types = (List<?>) Call.ask(type, "getTypeParameters");
        String between = delimiters.substring(level, level + 1);
        if (kind.equals("MapType")) {
            char afterKey = delimiters.charAt(level + 1);
            Encoder keys = encoder(types.get(0), level + 2, around + between + afterKey);
            Encoder values = encoder(types.get(1), level + 2, around + between);
            return value -> {
                var text = new StringJoiner(between);
                for (var entry : ((Map<?, ?>) value).entrySet()) {
                    text.add(keys.text(entry.getKey()) + afterKey + values.text(entry.getValue()));
                }
                return text.toString();
            };
        }
        var encoders = new ArrayList<Encoder>();
        for (Object inner : types) {
            encoders.add(encoder(inner, level + 1, around + between));
        }
        boolean isArray = kind.equals("ArrayType");
        return value -> {
            var elements = (List<?>) value;
            var text = new StringJoiner(between);
            for (int at = 0; at < elements.size(); at++) {
                text.add(encoders.get(isArray ? 0 : at).text(elements.get(at)));
            }
            require(!isArray || elements.isEmpty() || text.length() > 0, "an array whose only element is empty");
            return text.toString();
        };
    }

    private Encoder scalar(String kind, String around) {
        boolean isEscaped = kind.matches("(Varchar|Char)Type") && properties.containsKey("escape.delim");
        String escape = delimiter(property("escape.delim", ""), '\\');
        // Trino can overlook an escape character inside an array, map or row.
        String lost = !isEscaped ? around : Guards.SPI.contains("trino") ? around.replace(delimiters.substring(0, 1), "") : "";
        boolean isUnpadded = kind.equals("CharType") && format.equals("RCTEXT") && HiveValues.IS_PRESTODB;
        return value -> {
            String text = isBinary(value) ? Base64.getEncoder().encodeToString(binary(value)) : bytes(value.toString());
            requireNone(text, lost, "its delimiter");
            if (isEscaped) {
                return text.replace(escape, escape + escape);
            }
            return isUnpadded ? text.replaceFirst(" +$", "") : text;
        };
    }

    /** Follows Hive's `OpenCSVSerde`, which writes with the escape character `"` by default, but then reads with `\`. */
    private Encoder csv() {
        char quote = (property("quoteChar", "") + '"').charAt(0);
        char escape = (property("escapeChar", "") + '"').charAt(0);
        String unescaped = escape == '\0' ? "\0" + quote : escape != '"' ? "" : quote == '"' ? "\\" : "\\\"" + quote;
        String lost = unescaped + (quote == '\0' ? "\0" + (property("separatorChar", "") + ',').charAt(0) : "");
        return value -> {
            if (value == null) {
                if (columns > 1) {
                    throw new Changed("CSV would store NULL as an empty string. Write one with COALESCE, or use the format ORC or PARQUET");
                }
                return "";
            }
            String text = value.toString();
            requireNone(text, lost, "the character");
            if (quote == '\0') {
                require(text.indexOf(escape) != 0, "a value that starts with its escape character");
                require(columns > 1 || !text.isEmpty(), "an empty row");
            }
            return quote == '\0' ? bytes(text) : quote + text;
        };
    }

    private void checkJson(Object value) throws Throwable {
        if (value instanceof Map) {
            checkJson(((Map<?, ?>) value).keySet());
            checkJson(((Map<?, ?>) value).values());
        } else if (value instanceof Collection) {
            for (Object element : (Collection<?>) value) {
                checkJson(element);
            }
        } else if (value instanceof Double || value instanceof Float) {
            require(Double.isFinite(((Number) value).doubleValue()), "NaN or an infinity");
        } else if (value != null && isBinary(value)) {
            byte[] binary = binary(value);
            require(Arrays.equals(binary, new String(binary, UTF_8).getBytes(UTF_8)), "bytes that are not UTF-8");
        }
    }

    private void requireNone(String text, String characters, String what) throws Changed {
        for (int at = 0; at < characters.length(); at++) {
            char found = characters.charAt(at);
            if (text.indexOf(found) >= 0) {
                throw changed(what + (found >= ' ' && found <= '~' ? " '" + found + "'" : " chr(" + (int) found + ")") + " in a value");
            }
        }
    }

    private void require(boolean isStored, String what) throws Changed {
        if (!isStored) {
            throw changed(what);
        }
    }

    private Changed changed(String what) {
        return new Changed(format + " cannot store " + what + ". Change the value, or use the format ORC or PARQUET");
    }

    private String property(String name, String otherwise) {
        return properties.get(name) == null ? otherwise : properties.get(name).toString();
    }

    /** A property gives a delimiter as the number of a byte, or as a character. */
    private static String delimiter(String property, char otherwise) {
        try {
            return String.valueOf((char) (Byte.parseByte(property) & 0xff));
        } catch (NumberFormatException notNumber) {
            return String.valueOf(property.isEmpty() ? otherwise : (char) (property.charAt(0) & 0xff));
        }
    }

    private static String bytes(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    private static boolean isBinary(Object value) {
        return value.getClass().getName().endsWith(".SqlVarbinary");
    }

    private static byte[] binary(Object value) throws ReflectiveOperationException {
        return (byte[]) value.getClass().getMethod("getBytes").invoke(value);
    }
}
