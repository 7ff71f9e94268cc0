package io.millrace.api.terminal;

import io.millrace.api.terminal.CommandLine.Option;
import io.millrace.values.error.NearestNames;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Reads {@code --name value}, {@code --name=value} and {@code --flag}. A command describes its options and then calls {@link #parse}.
 * Names are given without dashes. Not thread-safe.
 */
public final class OptionParser {
    private final Set<String> flags;
    private final Set<String> valued;
    private Map<String, String> aliases = Map.of();
    private Predicate<String> isAlsoValued = _ -> false;
    private Set<String> optionallyValued = Set.of();
    private boolean takesFreeText;
    private boolean allowsFlagValues;
    private UnaryOperator<String> unknownMessage = this::suggestNearest;

    /**
     * @param flags  options without a value
     * @param valued options with a value
     */
    public OptionParser(Set<String> flags, Set<String> valued) {
        this.flags = Set.copyOf(flags);
        this.valued = Set.copyOf(valued);
    }

    /** Other spellings, with their dashes: {@code -u} for {@code --user}. */
    public OptionParser aliases(Map<String, String> spellings) {
        aliases = Map.copyOf(spellings);
        return this;
    }

    /** More options with a value, whose names cannot be listed. */
    public OptionParser alsoValued(Predicate<String> isName) {
        isAlsoValued = isName;
        return this;
    }

    /** These valued options have no value when they come last or before another option. */
    public OptionParser optionalValues(String... names) {
        optionallyValued = Set.of(names);
        return this;
    }

    /** Allows words between the options, and values that begin with {@code --}, as an SQL comment does. */
    public OptionParser freeText() {
        takesFreeText = true;
        return this;
    }

    /** Allows {@code --flag=value}. */
    public OptionParser flagValues() {
        allowsFlagValues = true;
        return this;
    }

    /** Sets the message for an unknown option. The function gets the option as it was typed, without its value. */
    public OptionParser whenUnknown(UnaryOperator<String> message) {
        unknownMessage = message;
        return this;
    }

    /** Whether {@code --help} or {@code -h} is among the arguments, whatever the others are. */
    public static boolean asksForHelp(String... args) {
        return List.of(args).contains("--help") || List.of(args).contains("-h");
    }

    /** @throws UsageException if an option is unknown, lacks its value, or has a value that it does not take */
    public CommandLine parse(String... args) {
        List<Option> options = new ArrayList<>();
        List<String> words = new ArrayList<>();
        Deque<String> rest = new ArrayDeque<>(List.of(args));
        while (!rest.isEmpty()) {
            String arg = rest.removeFirst();
            if (!takesFreeText && (!isOption(arg) || arg.equals("--"))) {
                throw new UsageException("'" + arg + "' is not an option; options begin with --");
            }
            if (arg.startsWith("-") && arg.length() > 1) {
                options.add(option(aliases.getOrDefault(arg, arg), rest));
            } else {
                words.add(arg);
            }
        }
        return new CommandLine(options, words);
    }

    private Option option(String arg, Deque<String> rest) {
        int equals = arg.indexOf('=');
        String typed = equals < 0 ? arg : arg.substring(0, equals);
        String name = typed.startsWith("--") ? typed.substring(2) : "";
        boolean isFlag = flags.contains(name);
        if (!isFlag && !valued.contains(name) && !isAlsoValued.test(name)) {
            throw new UsageException(unknownMessage.apply(typed));
        }
        if (equals >= 0) {
            if (isFlag && !allowsFlagValues) {
                throw new UsageException(typed + " takes no value");
            }
            return new Option(name, Optional.of(arg.substring(equals + 1)));
        }
        boolean isBare = rest.isEmpty() || isOption(rest.getFirst());
        if (isFlag || isBare && optionallyValued.contains(name)) {
            return new Option(name, Optional.empty());
        }
        if (rest.isEmpty() || isBare && !takesFreeText) {
            throw new UsageException(typed + " needs a value");
        }
        return new Option(name, Optional.of(rest.removeFirst()));
    }

    private boolean isOption(String arg) {
        return arg.startsWith("--") || aliases.containsKey(arg);
    }

    private String suggestNearest(String typed) {
        Set<String> all = new TreeSet<>(flags);
        all.addAll(valued);
        List<String> near = NearestNames.of(typed.replaceFirst("^--?", ""), all);
        return "unknown option " + typed
                + (near.isEmpty() ? "; there are --" + String.join(", --", all)
                        : "; did you mean --" + near.getFirst() + "?");
    }
}
