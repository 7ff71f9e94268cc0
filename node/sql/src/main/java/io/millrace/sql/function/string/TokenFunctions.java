package io.millrace.sql.function.string;

import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Composition;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Takes;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;

/** Text as words or as n-grams. A word is a run of letters, digits and bytes above ASCII. */
public final class TokenFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("tokens", takes(TEXT).optional(TEXT), (a, c) -> {
            if (a.size() > 1 && !Signatures.constantString("tokens", a, 1).equals("splitByNonAlpha")) {
                throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Not supported: the tokenizer '" + a.get(1).string()
                        + "'. Function tokens has only splitByNonAlpha");
            }
            return SplitFunctions.pieces(0, TokenFunctions::words);
        });
        r.add("ngrams", takes(TEXT, INTEGER), (a, c) -> ngrams(Signatures.constantInteger("ngrams", a, 1)));
        has(r, "hasAnyTokens", "hasAny");
        has(r, "hasAllTokens", "hasAll");
    }

    private static void has(FunctionRegistry.Registration r, String name, String ofArrays) {
        r.add(name, takes(TEXT, TEXT.or(Takes.arrayOf(TEXT))), Composition.of(f -> {
            Composition.Term wanted = TEXT.test(f.argument(1).described().type()) ? f.call("tokens", f.argument(1))
                    : f.argument(1);
            return f.call("and", f.call("notEmpty", wanted), f.call(ofArrays, f.call("tokens", f.argument(0)), wanted));
        }));
    }

    private static void words(StringInput in, int row, StringColumnBuilder out) {
        byte[] b = in.bytes();
        for (int at = in.start(row), from = at; at <= in.end(row); at++) {
            if (at == in.end(row) || (b[at] >= 0 && !Character.isLetterOrDigit(b[at]))) {
                if (at > from) {
                    out.append(b, from, at - from);
                }
                from = at + 1;
            }
        }
    }

    private static Resolved ngrams(long length) {
        if (length < 1) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The length in function ngrams must be at least 1, not " + length);
        }
        return SplitFunctions.pieces(0, (in, row, out) -> {
            int from = in.start(row);
            for (int end = TextEditFunctions.skip(in, row, from, length - 1); end < in
                    .end(row); from = TextEditFunctions.skip(in, row, from, 1)) {
                end = TextEditFunctions.skip(in, row, end, 1);
                out.append(in.bytes(), from, end - from);
            }
        });
    }
}
