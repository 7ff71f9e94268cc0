package io.millrace.sql.function.string;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.string.StringType;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Replacing in strings: texts, regular expressions and single bytes. */
public final class ReplaceFunctions implements FunctionFamily {
    private static final Pattern GROUP_REFERENCE = Pattern.compile("\\\\(\\d)");

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("replaceOne", (a, c) -> replace("replaceOne", a, false), Trait.ANY_CASE);
        r.add("replaceAll", List.of("replace"), (a, c) -> replace("replaceAll", a, true), Trait.ANY_CASE);
        r.add("replaceRegexpOne", (a, c) -> replaceRegexp("replaceRegexpOne", a, false));
        r.add("replaceRegexpAll", List.of("REGEXP_REPLACE"), (a, c) -> replaceRegexp("replaceRegexpAll", a, true),
                Trait.ANY_CASE);
        r.add("translate", (a, c) -> translate(a));
    }

    private static Resolved replace(String name, List<Argument> a, boolean all) {
        Signatures.count(name, a, 3);
        for (int i = 0; i < 3; i++) {
            Signatures.string(name, a, i);
        }
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput text = StringInput.of(columns[0]);
            StringInput part = StringInput.of(columns[1]);
            StringInput with = StringInput.of(columns[2]);
            return Kernels.strings(n, (row, out) -> {
                int at = text.start(row);
                int end = text.end(row);
                while (part.length(row) > 0) {
                    int found = TextSearch.indexOf(text.bytes(), at, end, part.bytes(), part.start(row), part.end(row));
                    if (found < 0) {
                        break;
                    }
                    out.put(text.bytes(), at, found - at);
                    out.put(with.bytes(), with.start(row), with.length(row));
                    at = found + part.length(row);
                    if (!all) {
                        break;
                    }
                }
                out.put(text.bytes(), at, end - at);
            });
        });
    }

    private static Resolved replaceRegexp(String name, List<Argument> a, boolean all) {
        Signatures.count(name, a, 3);
        Signatures.string(name, a, 0);
        Pattern pattern = SearchFunctions.pattern(name, a, 1, 0);
        String written = Signatures.constantString(name, a, 2);
        String replacement = javaReplacement(written);
        Matcher reference = GROUP_REFERENCE.matcher(written.replace("\\\\", ""));
        int groupCount = pattern.matcher("").groupCount();
        while (reference.find()) {
            if (Integer.parseInt(reference.group(1)) > groupCount) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "Substitution '" + reference.group()
                        + "' in replacement argument is invalid, regexp has only " + groupCount + " capturing groups");
            }
        }
        boolean nothing = a.get(1).string().isEmpty();
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput text = StringInput.of(columns[0]);
            return Kernels.strings(n, (row, out) -> {
                Matcher m = WatchedText.matcher(pattern, text.latin1(row));
                SearchFunctions.put(out,
                        nothing ? text.latin1(row) : all ? m.replaceAll(replacement) : m.replaceFirst(replacement));
            });
        });
    }

    /** {@code \1} becomes {@code $1}; everything else stands for itself. */
    private static String javaReplacement(String text) {
        StringBuilder out = new StringBuilder();
        String bytes = SearchFunctions.latin1(text);
        for (int i = 0; i < bytes.length(); i++) {
            char ch = bytes.charAt(i);
            if (ch == '\\' && i + 1 < bytes.length() && Character.isDigit(bytes.charAt(i + 1))) {
                out.append('$').append(bytes.charAt(++i));
            } else if (ch == '\\' && i + 1 < bytes.length() && bytes.charAt(i + 1) == '\\') {
                out.append("\\\\");
                i++;
            } else if (ch == '$' || ch == '\\') {
                out.append('\\').append(ch);
            } else {
                out.append(ch);
            }
        }
        return out.toString();
    }

    private static Resolved translate(List<Argument> a) {
        Signatures.count("translate", a, 3);
        String from = Signatures.constantString("translate", a, 1);
        String to = Signatures.constantString("translate", a, 2);
        return Kernels.mapString("translate", a.subList(0, 1), (b, start, end, out) -> {
            for (int i = start; i < end; i++) {
                int at = from.indexOf(b[i] & 0xFF);
                if (at < 0) {
                    out.put(b[i]);
                } else if (at < to.length()) {
                    out.put(to.charAt(at));
                }
            }
        });
    }
}
