package io.millrace.sql.function.string;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.string.StringType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the groups of a regular expression match: of the first match, or of all. */
public final class RegexpGroupFunctions implements FunctionFamily {

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("extractGroups", (a, c) -> {
            Pattern pattern = pattern("extractGroups", a);
            return new Resolved(new ArrayType(StringType.STRING), (columns, n) -> {
                StringInput in = StringInput.of(columns[0]);
                return SplitFunctions.arrays(n, (row, add) -> {
                    Matcher m = WatchedText.matcher(pattern, in.latin1(row));
                    if (m.find()) {
                        groups(m).forEach(add);
                    }
                });
            });
        });
        r.add("extractAllGroupsVertical", List.of("extractAllGroups"),
                (a, c) -> all("extractAllGroupsVertical", a, false));
        r.add("extractAllGroupsHorizontal", (a, c) -> all("extractAllGroupsHorizontal", a, true));
    }

    private static Pattern pattern(String name, List<Argument> a) {
        Signatures.count(name, a, 2);
        Signatures.string(name, a, 0);
        Pattern pattern = SearchFunctions.pattern(name, a, 1, 0);
        if (pattern.matcher("").groupCount() == 0) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "There are no groups in regexp: " + a.get(1).string());
        }
        return pattern;
    }

    private static List<byte[]> groups(Matcher m) {
        List<byte[]> groups = new ArrayList<>();
        for (int g = 1; g <= m.groupCount(); g++) {
            String text = m.group(g);
            groups.add(text == null ? new byte[0] : text.getBytes(StandardCharsets.ISO_8859_1));
        }
        return groups;
    }

    /** @param byGroup an array for each group, not for each match */
    private static Resolved all(String name, List<Argument> a, boolean byGroup) {
        Pattern pattern = pattern(name, a);
        int groupCount = pattern.matcher("").groupCount();
        ArrayType type = new ArrayType(new ArrayType(StringType.STRING));
        return new Resolved(type, (columns, n) -> {
            StringInput in = StringInput.of(columns[0]);
            ArrayColumnBuilder out = (ArrayColumnBuilder) type.newBuilder(n);
            for (int row = 0; row < n; row++) {
                List<List<byte[]>> matches = new ArrayList<>();
                Matcher m = WatchedText.matcher(pattern, in.latin1(row));
                while (m.find() && m.start() < in.length(row)) {
                    matches.add(groups(m));
                }
                if (byGroup) {
                    for (int g = 0; g < groupCount; g++) {
                        int group = g;
                        append(matches.stream().map(match -> match.get(group)).toList(), out);
                    }
                } else {
                    matches.forEach(match -> append(match, out));
                }
                out.endRow();
            }
            return out.build();
        });
    }

    private static void append(List<byte[]> texts, ArrayColumnBuilder out) {
        ArrayColumnBuilder inner = (ArrayColumnBuilder) out.elements();
        texts.forEach(((StringColumnBuilder) inner.elements())::append);
        inner.endRow();
    }
}
