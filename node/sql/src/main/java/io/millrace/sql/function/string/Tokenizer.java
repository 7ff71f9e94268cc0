package io.millrace.sql.function.string;

import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.column.ByteText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.JsonScan;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Cuts a text into tokens, for text indexes and for the functions that search them. Stored indexes depend on the tokens. Immutable. */
public sealed interface Tokenizer {

    /** The tokenizer of a function that names none. */
    Tokenizer WORDS = new Words();

    /** Gets each token as a range of the text's bytes. No token is empty. */
    interface Sink {
        void accept(int from, int endExclusive);
    }

    void split(byte[] text, int from, int end, Sink tokens);

    /** As {@link #parse} reads it. */
    String text();

    /** @throws UserException BAD_ARGUMENTS (36) */
    static Tokenizer parse(String text) {
        return of(SqlParser.parseExpression(text.isBlank() ? "''" : text));
    }

    /** Of a name, which may be in quotes, or of a call with a literal. */
    static Tokenizer of(Expression written) {
        String name = switch (written) {
            case Expression.Identifier word -> word.joined();
            case Literal.StringLiteral quoted -> quoted.value();
            case Expression.FunctionCall call -> call.name();
            default -> "";
        };
        List<Expression> arguments = written instanceof Expression.FunctionCall call ? call.arguments() : List.of();
        Tokenizer found = arguments.size() > 1 ? null : switch (name) {
            case "splitByNonAlpha" -> arguments.isEmpty() ? WORDS : null;
            case "array" -> arguments.isEmpty() ? new Whole() : null;
            case "ngrams" -> arguments.isEmpty() ? new Ngrams(3) : Ngrams.of(arguments.getFirst());
            case "splitByString" ->
                arguments.isEmpty() ? new Separated(List.of(" ")) : Separated.of(arguments.getFirst());
            default -> null;
        };
        if (found == null) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The tokenizer must be splitByNonAlpha, splitByString with an array of separators"
                            + " that are not empty, ngrams with a length from 1 to 255, or array, not "
                            + SqlText.format(written));
        }
        return found;
    }

    /** Runs of letters, digits and bytes above ASCII. */
    record Words() implements Tokenizer {
        private static final long EACH_BYTE = 0x0101010101010101L;
        private static final long HIGH_BITS = 0x8080808080808080L;
        /** The factor that gathers the highest bits of eight bytes in the top byte. */
        private static final long HIGH_BITS_TO_TOP = 0x0002040810204081L;

        public static boolean isInToken(byte b) {
            return b < 0 || (b >= '0' && b <= '9') || ((b | 0x20) >= 'a' && (b | 0x20) <= 'z');
        }

        /** It finds the edges of tokens in a bitmap of 64 bytes at a time, since a branch on each byte would often be guessed wrong. */
        @Override
        public void split(byte[] text, int from, int end, Sink tokens) {
            int start = -1;
            for (int at = from; at < end; at += Long.SIZE) {
                long inToken = bitmap(text, at, Math.min(Long.SIZE, end - at));
                for (long edges = inToken ^ (inToken << 1 | (start < 0 ? 0 : 1)); edges != 0; edges &= edges - 1) {
                    int edge = at + Long.numberOfTrailingZeros(edges);
                    if (start >= 0) {
                        tokens.accept(start, edge);
                    }
                    start = start < 0 ? edge : -1;
                }
            }
            if (start >= 0) {
                tokens.accept(start, end);
            }
        }

        /** A bit for each of 1 to 64 bytes, which is set if the byte {@link #isInToken}. */
        private static long bitmap(byte[] text, int from, int length) {
            long bits = 0;
            int i = 0;
            for (; i < length && from + i <= text.length - Long.BYTES; i += Long.BYTES) {
                long word = (long) JsonScan.LONGS.get(text, from + i);
                long ascii = word & ~HIGH_BITS;
                long marks = word | isBetween(ascii, '0', '9') | isBetween(ascii | 0x20 * EACH_BYTE, 'a', 'z');
                bits |= (marks & HIGH_BITS) * HIGH_BITS_TO_TOP >>> Long.SIZE - Long.BYTES << i;
            }
            for (; i < length; i++) {
                bits |= isInToken(text[from + i]) ? 1L << i : 0;
            }
            return bits & -1L >>> Long.SIZE - length;
        }

        /** The highest bit of each byte tells whether that byte, which is below 128, lies in the range. */
        private static long isBetween(long bytes, char least, char most) {
            return bytes + (0x80 - least) * EACH_BYTE & ~(bytes + (0x7F - most) * EACH_BYTE);
        }

        @Override
        public String text() {
            return "splitByNonAlpha";
        }
    }

    /** What stands between separators. Of several separators that fit at a place, the first in the list counts. */
    record Separated(List<String> separators) implements Tokenizer {
        public Separated {
            separators = List.copyOf(separators);
        }

        private static @Nullable Tokenizer of(Expression written) {
            List<Expression> elements = written instanceof Expression.ArrayExpression array ? array.elements()
                    : List.of();
            List<String> texts = elements.stream()
                    .map(each -> each instanceof Literal.StringLiteral text ? text.value() : "")
                    .toList();
            return texts.isEmpty() || texts.contains("") ? null : new Separated(texts);
        }

        @Override
        public void split(byte[] text, int from, int end, Sink tokens) {
            byte[][] all = separators.stream().map(ByteText::encode).toArray(byte[][]::new);
            int start = from;
            for (int at = from; at <= end;) {
                int length = at == end ? 1 : separatorBytes(all, text, at, end);
                if (length > 0 && at > start) {
                    tokens.accept(start, at);
                }
                at += Math.max(1, length);
                start = length > 0 ? at : start;
            }
        }

        private static int separatorBytes(byte[][] all, byte[] text, int at, int end) {
            for (byte[] each : all) {
                if (Arrays.equals(text, at, Math.min(end, at + each.length), each, 0, each.length)) {
                    return each.length;
                }
            }
            return 0;
        }

        @Override
        public String text() {
            return separators.stream().map(SqlText::string).collect(Collectors.joining(", ", "splitByString([", "])"));
        }
    }

    /** All runs of so many characters. */
    record Ngrams(int length) implements Tokenizer {
        private static @Nullable Tokenizer of(Expression written) {
            return written instanceof Literal.IntegerLiteral number && number.value().signum() > 0
                    && number.value().bitLength() <= Byte.SIZE
                            ? new Ngrams(number.value().intValue())
                            : null;
        }

        @Override
        public void split(byte[] text, int from, int end, Sink tokens) {
            for (int start = from; start < end; start++) {
                int count = bytesAt(text, start, end);
                if (count > 0) {
                    tokens.accept(start, start + count);
                }
            }
        }

        /** 0 if none begins here. Only the n-gram's own bytes decide, so a text has all n-grams of its pieces, also in invalid UTF-8. */
        private int bytesAt(byte[] text, int start, int end) {
            if ((text[start] & 0xC0) == 0x80) {
                return 0;
            }
            int at = start;
            for (int i = 0; i < length; i++) {
                if (at >= end) {
                    return 0;
                }
                at += text[at] >= 0 ? 1 : Integer.numberOfLeadingZeros(~(text[at] << 24));
            }
            return at <= end ? at - start : 0;
        }

        @Override
        public String text() {
            return "ngrams(" + length + ")";
        }
    }

    /** The whole text is one token. */
    record Whole() implements Tokenizer {
        @Override
        public void split(byte[] text, int from, int end, Sink tokens) {
            if (end > from) {
                tokens.accept(from, end);
            }
        }

        @Override
        public String text() {
            return "array";
        }
    }
}
