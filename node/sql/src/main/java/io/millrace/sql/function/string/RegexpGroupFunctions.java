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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** What the groups of a regular expression match: of the first match, or of all. */
public final class RegexpGroupFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("extractGroups", (a, c) -> {
            RegularExpression pattern = pattern("extractGroups", a);
            int groupCount = pattern.groupCount();
            return SplitFunctions.pieces(0, (in, row, out) -> {
                RegularExpression.Search search = pattern.in(in, row);
                if (search.find()) {
                    for (int group = 1; group <= groupCount; group++) {
                        search.appendGroup(group, in, out);
                    }
                }
            });
        });
        r.add("extractAllGroupsVertical", List.of("extractAllGroups"),
                (a, c) -> all("extractAllGroupsVertical", a, false));
        r.add("extractAllGroupsHorizontal", (a, c) -> all("extractAllGroupsHorizontal", a, true));
    }

    private static RegularExpression pattern(String name, List<Argument> a) {
        Signatures.count(name, a, 2);
        Signatures.string(name, a, 0);
        RegularExpression pattern = RegularExpression.of(name, a, 1);
        if (pattern.groupCount() == 0) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "There are no groups in regexp: " + a.get(1).string());
        }
        return pattern;
    }

    private static List<byte[]> groups(RegularExpression.Search search, byte[] text, int groupCount) {
        return IntStream.rangeClosed(1, groupCount)
                .mapToObj(group -> Arrays.copyOfRange(text, search.start(group), search.end(group)))
                .toList();
    }

    /** @param byGroup an array for each group, not for each match */
    private static Resolved all(String name, List<Argument> a, boolean byGroup) {
        RegularExpression pattern = pattern(name, a);
        int groupCount = pattern.groupCount();
        ArrayType type = new ArrayType(new ArrayType(StringType.STRING));
        return new Resolved(type, (columns, n) -> {
            StringInput in = StringInput.of(columns[0]);
            ArrayColumnBuilder out = (ArrayColumnBuilder) type.newBuilder(n);
            for (int row = 0; row < n; row++) {
                List<List<byte[]>> matches = new ArrayList<>();
                RegularExpression.Search search = pattern.in(in, row);
                while (search.find() && !search.startsAtEnd()) {
                    matches.add(groups(search, in.bytes(), groupCount));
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
