package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlLexer;
import io.millrace.values.hash.SipHash;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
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
            .compile("(?i)passw|sasl_p|secret|identified|credential|jaas|schema_registry|\\bnamed\\b"
                    + "|://[^\\s'@]{0,500}+@|(?:\\b(?:s3|gcs|url|remote|mongodb|redis|jdbc|odbc|azure|iceberg|deltalake|hmac)|mysql|postgresql|crypt)"
                    + "(?:cluster|secure|queue|blobstorage|s3)?\\s*+\\(");
    private static final Set<Integer> LITERALS = Set.of(SqlLexer.NUMBER, SqlLexer.STRING, SqlLexer.HEX_STRING,
            SqlLexer.HEREDOC);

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
        if (!word.find()) {
            return Optional.empty();
        }
        // The word may itself be part of a secret, so all of its token goes.
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        int wordOffset = text.substring(0, word.start()).getBytes(StandardCharsets.UTF_8).length;
        Lexer lexer = Tokens.newLexer(bytes, 0);
        Token token = lexer.nextToken();
        while (token.getType() != Token.EOF && token.getStopIndex() < wordOffset) {
            token = lexer.nextToken();
        }
        return Optional.of(new String(bytes, 0, Math.min(wordOffset, token.getStartIndex()), StandardCharsets.UTF_8));
    }

    /** The same for texts that differ only in literals, in the lengths of lists of literals, in spaces and in comments. */
    public static long shapeHash(String text) {
        Lexer lexer = Tokens.newLexer(text.getBytes(StandardCharsets.UTF_8), 0);
        List<String> words = new ArrayList<>();
        for (Token token = lexer.nextToken(); token.getType() != Token.EOF; token = lexer.nextToken()) {
            if (token.getChannel() != Token.DEFAULT_CHANNEL) {
                continue;
            }
            if (!LITERALS.contains(token.getType())) {
                words.add(token.getText());
            } else if (words.size() > 1 && words.getLast().equals(",") && words.get(words.size() - 2).equals("?")) {
                words.removeLast();
            } else {
                words.add("?");
            }
        }
        byte[] shape = String.join(" ", words).getBytes(StandardCharsets.UTF_8);
        return SipHash.hash(shape, 0, shape.length);
    }
}
