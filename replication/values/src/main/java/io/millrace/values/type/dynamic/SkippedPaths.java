package io.millrace.values.type.dynamic;

import com.google.re2j.Pattern;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.LinearPatterns;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The SKIP clauses of a JSON type. Immutable. */
final class SkippedPaths {
    static final SkippedPaths NONE = new SkippedPaths(List.of(), List.of());
    private static final int MAX_REGEXPS = 64;

    final List<String> names;
    final List<String> regexps;
    private final byte[][] utf8Names;
    private final Pattern[] patterns;

    SkippedPaths(List<String> names, List<String> regexps) {
        if (regexps.size() > MAX_REGEXPS) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "A JSON type may have SKIP REGEXP " + MAX_REGEXPS + " times, not " + regexps.size());
        }
        this.names = names.stream().distinct().sorted().toList();
        this.regexps = regexps.stream().sorted().toList();
        this.utf8Names = names.stream().map(name -> name.getBytes(StandardCharsets.UTF_8)).toArray(byte[][]::new);
        this.patterns = regexps.stream()
                .map(text -> LinearPatterns.compile(text, "SKIP REGEXP", ErrorCode.CANNOT_COMPILE_REGEXP))
                .toArray(Pattern[]::new);
    }

    /** For a flat path. In text, the parents are asked on the way down, so {@code ^a$} drops {@code a.b} too. */
    boolean coversWithParents(byte[] path, int from, int end) {
        for (int p = from, depth = 0; patterns.length > 0 && p < end && depth < Packing.MAX_DEPTH; p++) {
            if (path[p] == '.') {
                if (covers(path, from, p)) {
                    return true;
                }
                depth++;
            }
        }
        return covers(path, from, end);
    }

    /** A name covers itself and all below it. A regular expression may match any part of the path. */
    boolean covers(byte[] path, int from, int end) {
        for (byte[] name : utf8Names) {
            int after = FieldText.after(name, path, from, end);
            if (after >= 0 && (after == end || path[after] == '.')) {
                return true;
            }
        }
        for (Pattern pattern : patterns) {
            if (pattern.matcher(new String(path, from, end - from, StandardCharsets.UTF_8)).find()) {
                return true;
            }
        }
        return false;
    }
}
