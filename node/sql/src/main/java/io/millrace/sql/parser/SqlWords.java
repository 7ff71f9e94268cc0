package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlLexer;
import io.millrace.sql.syntax.SecretText;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.hash.SipHash;
import io.millrace.values.text.ByteSink;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.antlr.v4.runtime.Lexer;
import org.antlr.v4.runtime.Token;

/** Work on the tokens of a text, which need not be a valid statement. Pure. */
public final class SqlWords {
    /** Also for what is not supported: a refused statement is logged too. */
    private static final Pattern BEFORE_SECRET = Pattern
            .compile(
                    "(?i)passw|sasl_p|secret|identified|credential|auth_header|session_token|jaas|schema_registry|\\bnamed\\b"
                            + "|://[^\\s'@]{0,500}+@|(?:\\b(?:s3|gcs|url|remote|mongodb|redis|jdbc|odbc|azure|iceberg|deltalake|hmac|headers?)|mysql|postgresql|crypt)"
                            + "(?:cluster|secure|queue|blobstorage|s3)?\\s*+\\("
                            + "|\\bs3(?:[`\"]\\s*+\\(|[`\"]?\\s*+(?:/[*/]|--|#))");
    private static final Set<Integer> LITERALS = Set.of(SqlLexer.NUMBER, SqlLexer.STRING, SqlLexer.HEX_STRING);

    private SqlWords() {}

    /** In upper case and in order. */
    public static List<String> keywords() {
        return IntStream.rangeClosed(1, SqlLexer.VOCABULARY.getMaxTokenType())
                .mapToObj(SqlLexer.VOCABULARY::getLiteralName)
                .filter(quoted -> quoted != null && quoted.matches("'[A-Z_]+'"))
                .map(quoted -> quoted.replace("'", ""))
                .sorted()
                .toList();
    }

    /**
     * The start of a text, up to the first word after which a secret may follow. A text that is wrong can have its secret anywhere after
     * that word, in any notation, so nothing of the rest is safe to show.
     *
     * @return empty if there is no such word
     */
    public static Optional<String> beforeSecret(String text) {
        Matcher word = BEFORE_SECRET.matcher(text);
        int start = Math.min(word.find() ? word.start() : text.length(), lastBeforePasswords(text));
        if (start == text.length()) {
            return Optional.empty();
        }
        // The word may itself be part of a secret, so all of its token goes.
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        int wordOffset = text.substring(0, start).getBytes(StandardCharsets.UTF_8).length;
        Lexer lexer = Tokens.newLexer(bytes, 0);
        Token token = lexer.nextToken();
        while (token.getType() != Token.EOF && token.getStopIndex() < wordOffset) {
            token = lexer.nextToken();
        }
        return Optional.of(new String(bytes, 0, Math.min(wordOffset, token.getStartIndex()), StandardCharsets.UTF_8));
    }

    /** The end of a word such as BY in a statement about users, in which IDENTIFIED may be misspelled; else the length. */
    private static int lastBeforePasswords(String text) {
        int length = SecretText.lengthBeforePasswords(text);
        return length < text.length() ? length - 1 : length;
    }

    /** The same for texts that {@link #normalize} makes equal. */
    public static long shapeHash(String text) {
        ByteSink shape = new ByteSink(text.length());
        normalize(text.getBytes(StandardCharsets.UTF_8), shape);
        return SipHash.hash(shape.array(), 0, shape.length());
    }

    /** Writes {@code ?} for a literal, {@code ?..} for a list of them, and one space for spaces and comments. Stops where tokens end. */
    public static void normalize(byte[] text, ByteSink out) {
        Lexer lexer = Tokens.newLexer(text, 0);
        int literals = 0;
        boolean hasComma = false; // both are held back: another literal drops them
        boolean hasSpace = false;
        int end = 0;
        while (true) {
            Allowance.checkCurrent();
            Token token = lexer.nextToken();
            int type = token.getType();
            if (token.getChannel() != Token.DEFAULT_CHANNEL) {
                continue;
            }
            hasSpace |= end > 0 && token.getStartIndex() > end;
            end = token.getStopIndex() + 1;
            if (literals > 0 && type == SqlLexer.COMMA) {
                hasComma = true;
                continue;
            }
            if (literals > 0 && LITERALS.contains(type)) {
                out.put(++literals == 2 ? ".." : "");
            } else {
                out.put((hasComma ? "," : "") + (hasSpace ? " " : ""));
                if (type == Token.EOF || Tokens.isNoToken(token)) {
                    return;
                }
                literals = LITERALS.contains(type) || type == SqlLexer.TUPLE_INDEX ? 1 : 0;
                if (literals > 0) {
                    out.put(type == SqlLexer.TUPLE_INDEX ? ".?" : "?");
                } else {
                    word(text, token.getStartIndex(), end, out);
                }
            }
            hasComma = false;
            hasSpace = false;
        }
    }

    /** A name that looks made by a program is replaced too, unless it is a function's. */
    private static void word(byte[] text, int from, int end, ByteSink out) {
        boolean looksGenerated = end - from >= 36
                || IntStream.range(from, end).anyMatch(i -> Character.isWhitespace(text[i] & 0xff))
                || IntStream.range(from, end).filter(i -> text[i] >= '0' && text[i] <= '9').count() > 2;
        if (looksGenerated && (end == text.length || text[end] != '(')) {
            out.put("`?`");
        } else {
            IntStream.range(from, end).forEach(i -> out.put(text[i]));
        }
    }
}
