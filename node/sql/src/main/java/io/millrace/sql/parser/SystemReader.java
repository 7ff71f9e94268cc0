package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlParserGrammar.SystemContext;
import io.millrace.sql.grammar.SqlParserGrammar.SystemWordContext;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SeekClause;
import io.millrace.sql.syntax.Statement.SystemCommand;
import io.millrace.sql.syntax.SystemAction;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** SYSTEM: its commands are phrases, and after the phrase come a cluster, a text, a name and modifiers. */
final class SystemReader {

    private static final String QUOTED = "(?s)'.*";
    private static final List<String> MODIFIERS = List.of("STRICT", "LIGHTWEIGHT", "PULL", "FROM", "TABLE", "DATABASE",
            "ZKPATH", "ALL", "IF", "EXISTS");

    private final List<String> tokens;
    private int next;

    private SystemReader(List<String> tokens) {
        this.tokens = tokens;
    }

    static SystemCommand read(SystemContext context) {
        return new SystemReader(context.systemWord().stream().map(SystemWordContext::getText).toList()).read();
    }

    private SystemCommand read() {
        if (tokens.contains(",") && !startsWith(List.of("FLUSH", "LOGS"))) {
            throw new UserException(ErrorCode.SYNTAX_ERROR,
                    "Syntax error: unexpected comma in SYSTEM " + tokens.getFirst());
        }
        if (skip("SEEK")) {
            return seek();
        }
        // The longest: STOP TTL MERGES is not STOP of a table named TTL.
        SystemAction action = Stream.of(SystemAction.values())
                .filter(each -> startsWith(List.of(each.name().split("_", -1))))
                .max(Comparator.comparingInt(each -> each.name().length()))
                .orElseThrow(() -> SyntaxErrors.notSupported("SYSTEM " + String.join(" ", tokens)));
        next = action.name().split("_", -1).length;
        QualifiedName target = null;
        String argument = null;
        String cluster = null;
        List<String> modifiers = new ArrayList<>();
        while (next < tokens.size()) {
            String token = tokens.get(next);
            String upper = token.toUpperCase(Locale.ROOT);
            if (upper.equals("ON") && cluster == null && next + 2 < tokens.size()
                    && tokens.get(next + 1).equalsIgnoreCase("CLUSTER")) {
                cluster = word(tokens.get(next + 2));
                next += 3;
            } else if (token.charAt(0) == '\'' && argument == null) {
                argument = LiteralReader.text(token);
                next++;
            } else if (isModifier(upper, action, target)
                    || upper.equals("FORCE") && action == SystemAction.DROP_REPLICA && modifiers.isEmpty()) {
                modifiers.add(upper);
                next++;
            } else if (target != null && next + 1 < tokens.size() && skip(",")) {
                name(); // one more log; none of them has anything to flush
            } else if (target == null && !token.equals(".") && !token.equals(",")) {
                target = name();
            } else {
                throw new UserException(ErrorCode.SYNTAX_ERROR, "Syntax error: unexpected " + token + " in SYSTEM "
                        + action.words());
            }
        }
        return new SystemCommand(action, target, argument, cluster, modifiers, null);
    }

    private SystemCommand seek() {
        if (next == tokens.size() || tokens.get(next).equals(".")) {
            throw badSeek();
        }
        QualifiedName table = name();
        Optional<String> topic = skip("TOPIC") ? Optional.of(word(seekOperand(QUOTED))) : Optional.empty();
        OptionalInt partition = skip("PARTITION") ? OptionalInt.of(Integer.parseInt(seekOperand("[0-9]{1,9}")))
                : OptionalInt.empty();
        if (!skip("TO")) {
            throw badSeek();
        }
        SeekClause.To to = SeekClause.To
                .valueOf(seekOperand("(?i)EARLIEST|LATEST|OFFSET|TIMESTAMP").toUpperCase(Locale.ROOT));
        String value = switch (to) {
            case EARLIEST, LATEST -> "";
            case OFFSET -> seekOperand("[0-9]{1,18}");
            case TIMESTAMP -> word(seekOperand(QUOTED));
        };
        if (next < tokens.size()) {
            throw badSeek();
        }
        return new SystemCommand(SystemAction.SEEK, table, null, null, List.of(),
                new SeekClause(topic, partition, to, value));
    }

    private boolean skip(String word) {
        boolean isNext = next < tokens.size() && tokens.get(next).equalsIgnoreCase(word);
        if (isNext) {
            next++;
        }
        return isNext;
    }

    private String seekOperand(String pattern) {
        if (next == tokens.size() || !tokens.get(next).matches(pattern)) {
            throw badSeek();
        }
        return tokens.get(next++);
    }

    private UserException badSeek() {
        return new UserException(ErrorCode.SYNTAX_ERROR, "Syntax error: unexpected "
                + (next < tokens.size() ? tokens.get(next) : "end")
                + ". Expected SYSTEM SEEK table [TOPIC 'name'] [PARTITION n] TO EARLIEST | LATEST | OFFSET n | TIMESTAMP 'time'");
    }

    /** A word after the target, or one that a text came before: DROP REPLICA 'r' FROM TABLE t. */
    private boolean isModifier(String upper, SystemAction action, @Nullable QualifiedName target) {
        boolean partOfName = next + 1 < tokens.size() && tokens.get(next + 1).equals(".");
        return MODIFIERS.contains(upper) && !partOfName
                && (target != null || action == SystemAction.DROP_REPLICA || upper.equals("IF")
                        || upper.equals("EXISTS") || upper.equals("ALL") && next + 1 == tokens.size());
    }

    private boolean startsWith(List<String> command) {
        if (command.size() > tokens.size()) {
            return false;
        }
        for (int i = 0; i < command.size(); i++) {
            if (!tokens.get(i).equalsIgnoreCase(command.get(i))) {
                return false;
            }
        }
        return true;
    }

    private QualifiedName name() {
        String first = word(tokens.get(next++));
        if (next + 1 < tokens.size() && tokens.get(next).equals(".")) {
            next += 2;
            return QualifiedName.of(first, word(tokens.get(next - 1)));
        }
        return QualifiedName.of(first);
    }

    private static String word(String token) {
        return token.charAt(0) == '\'' ? LiteralReader.text(token) : LiteralReader.identifier(token);
    }
}
