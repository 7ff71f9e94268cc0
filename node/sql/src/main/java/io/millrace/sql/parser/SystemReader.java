package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlParserGrammar.SystemContext;
import io.millrace.sql.grammar.SqlParserGrammar.SystemWordContext;
import io.millrace.sql.syntax.ParsedStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.RebalanceClause;
import io.millrace.sql.syntax.SeekClause;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.Statement.SystemCommand;
import io.millrace.sql.syntax.SystemAction;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** SYSTEM: its commands are phrases, and after the phrase come a cluster, a text, a name and modifiers. */
final class SystemReader {

    private static final String QUOTED = "(?s)'.*";
    private static final String NAME = "(?s)[^.,].*";
    private static final String REBALANCE_USAGE = "SYSTEM STOP SHARD REBALANCE, or"
            + " SYSTEM START SHARD REBALANCE [TABLE t, ...] [REMOVE SHARD 'name', ...] [KEEP SHARD 'name', ...]";
    private static final String SEEK_USAGE = "SYSTEM SEEK table [TOPIC 'name'] [PARTITION n] TO EARLIEST | LATEST | OFFSET n | TIMESTAMP 'time'";
    private static final List<String> MODIFIERS = List.of("STRICT", "LIGHTWEIGHT", "PULL", "FROM", "TABLE", "DATABASE",
            "ZKPATH", "ALL", "IF", "EXISTS");

    private final List<String> tokens;
    private int next;

    private SystemReader(List<String> tokens) {
        this.tokens = tokens;
    }

    static SystemCommand read(SystemContext context) {
        List<String> words = wordsOf(context);
        return new SystemReader(formatOf(context).isEmpty() ? words : words.subList(0, words.size() - 2)).read();
    }

    private static List<String> wordsOf(SystemContext context) {
        return context.systemWord().stream().map(SystemWordContext::getText).toList();
    }

    /** Returns the FORMAT at the end of SYSTEM VERIFY MIRROR, the one such command with a result. The grammar takes it for two more words of the command. */
    static Optional<String> formatOf(SystemContext context) {
        List<String> words = wordsOf(context);
        int at = words.size() - 2;
        return at > 2 && words.getFirst().equalsIgnoreCase("VERIFY") && words.get(at).equalsIgnoreCase("FORMAT")
                && !words.get(at - 1).equals(".")
                        ? Optional.of(word(words.getLast()))
                        : Optional.empty();
    }

    /** Moves the settings of SYSTEM START SHARD REBALANCE from the query to the command. The grammar cannot tell them apart. */
    static ParsedStatement withOwnSettings(ParsedStatement parsed) {
        if (!(parsed.statement() instanceof SystemCommand command) || command.rebalance() == null) {
            return parsed;
        }
        Predicate<Setting> isOwn = setting -> List.of(RebalanceClause.RATE, RebalanceClause.DRY_RUN)
                .contains(setting.name());
        RebalanceClause bare = command.rebalance();
        RebalanceClause clause = new RebalanceClause(bare.tables(), bare.removedShards(), bare.keptShards(),
                parsed.settings().stream().filter(isOwn).toList());
        return new ParsedStatement(
                new SystemCommand(command.action(), null, null, command.cluster(), List.of(), null, clause),
                parsed.format(), parsed.settings().stream().filter(isOwn.negate()).toList(), parsed.dataOffset());
    }

    private SystemCommand read() {
        if (skip("START", "SHARD", "REBALANCE")) {
            return rebalance(SystemAction.START_SHARD_REBALANCE);
        }
        if (skip("STOP", "SHARD", "REBALANCE")) {
            return rebalance(SystemAction.STOP_SHARD_REBALANCE);
        }
        if (tokens.contains(",") && !startsWith(List.of("FLUSH", "LOGS"))) {
            throw SyntaxErrors.because("unexpected comma in SYSTEM " + tokens.getFirst());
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
                    || upper.equals("PERMANENTLY") && action == SystemAction.PAUSE && target != null
                            && modifiers.isEmpty()
                    || upper.equals("REPAIR") && action == SystemAction.VERIFY_MIRROR && target != null
                    || upper.equals("FORCE") && modifiers.isEmpty()
                            && (action == SystemAction.DROP_REPLICA
                                    || (action == SystemAction.REPLAY_DEAD_LETTERS && target != null))) {
                modifiers.add(upper);
                next++;
            } else if (target != null && next + 1 < tokens.size() && skip(",")) {
                name(); // one more log; none of them has anything to flush
            } else if (target == null && !token.equals(".") && !token.equals(",")) {
                target = name();
            } else {
                throw SyntaxErrors.because("unexpected " + token + " in SYSTEM " + action.words());
            }
        }
        return new SystemCommand(action, target, argument, cluster, modifiers, null);
    }

    private SystemCommand rebalance(SystemAction action) {
        String cluster = skip("ON", "CLUSTER") ? word(operand(NAME, REBALANCE_USAGE)) : null;
        RebalanceClause clause = action == SystemAction.STOP_SHARD_REBALANCE ? null
                : new RebalanceClause(listAfter(this::rebalancedTable, "TABLE"),
                        listAfter(this::shard, "REMOVE", "SHARD"),
                        listAfter(this::shard, "KEEP", "SHARD"), List.of());
        if (next < tokens.size()) {
            throw unexpected(REBALANCE_USAGE);
        }
        return new SystemCommand(action, null, null, cluster, List.of(), null, clause);
    }

    /** Empty unless these words come next. */
    private <T> List<T> listAfter(Supplier<T> item, String... words) {
        List<T> items = new ArrayList<>();
        for (boolean hasMore = skip(words); hasMore; hasMore = skip(",")) {
            items.add(item.get());
        }
        return items;
    }

    private QualifiedName rebalancedTable() {
        String first = word(operand(NAME, REBALANCE_USAGE));
        return skip(".") ? QualifiedName.of(first, word(operand(NAME, REBALANCE_USAGE))) : QualifiedName.of(first);
    }

    private String shard() {
        return word(operand(QUOTED, REBALANCE_USAGE));
    }

    private SystemCommand seek() {
        if (next == tokens.size() || tokens.get(next).equals(".")) {
            throw unexpected(SEEK_USAGE);
        }
        QualifiedName table = name();
        Optional<String> topic = skip("TOPIC") ? Optional.of(word(operand(QUOTED, SEEK_USAGE))) : Optional.empty();
        OptionalInt partition = skip("PARTITION")
                ? OptionalInt.of(Integer.parseInt(operand("[0-9]{1,9}", SEEK_USAGE)))
                : OptionalInt.empty();
        if (!skip("TO")) {
            throw unexpected(SEEK_USAGE);
        }
        SeekClause.To to = SeekClause.To
                .valueOf(operand("(?i)EARLIEST|LATEST|OFFSET|TIMESTAMP", SEEK_USAGE).toUpperCase(Locale.ROOT));
        String value = switch (to) {
            case EARLIEST, LATEST -> "";
            case OFFSET -> operand("[0-9]{1,18}", SEEK_USAGE);
            case TIMESTAMP -> word(operand(QUOTED, SEEK_USAGE));
        };
        if (next < tokens.size()) {
            throw unexpected(SEEK_USAGE);
        }
        return new SystemCommand(SystemAction.SEEK, table, null, null, List.of(),
                new SeekClause(topic, partition, to, value));
    }

    private boolean skip(String... words) {
        boolean isNext = startsWith(List.of(words));
        if (isNext) {
            next += words.length;
        }
        return isNext;
    }

    private String operand(String pattern, String usage) {
        if (next == tokens.size() || !tokens.get(next).matches(pattern)) {
            throw unexpected(usage);
        }
        return tokens.get(next++);
    }

    private UserException unexpected(String usage) {
        String found = next < tokens.size() ? tokens.get(next) : "end";
        return SyntaxErrors.because("unexpected " + found + ". Expected " + usage);
    }

    /** A word after the target, or one that a text came before: DROP REPLICA 'r' FROM TABLE t. */
    private boolean isModifier(String upper, SystemAction action, @Nullable QualifiedName target) {
        boolean partOfName = next + 1 < tokens.size() && tokens.get(next + 1).equals(".");
        return MODIFIERS.contains(upper) && !partOfName
                && (target != null || action == SystemAction.DROP_REPLICA || upper.equals("IF")
                        || upper.equals("EXISTS") || upper.equals("ALL") && next + 1 == tokens.size());
    }

    /** Whether the tokens that are not read yet do. */
    private boolean startsWith(List<String> command) {
        if (next + command.size() > tokens.size()) {
            return false;
        }
        for (int i = 0; i < command.size(); i++) {
            if (!tokens.get(next + i).equalsIgnoreCase(command.get(i))) {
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
