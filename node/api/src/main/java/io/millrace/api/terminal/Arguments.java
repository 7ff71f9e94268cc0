package io.millrace.api.terminal;

import io.millrace.values.error.NearestNames;
import java.lang.reflect.Field;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Stack;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Sets up picocli as all our commands use it. A command is an object with picocli's annotations, or a {@link CommandSpec}. Every
 * mistake is a {@link UsageException} in our own words, because picocli's messages quote the arguments, and one may be a password.
 */
public final class Arguments {
    /** Options that have rules among each other. */
    public interface Checked {
        /** Called when all options are read. */
        void check(ParseResult given);
    }

    private Arguments() {}

    /** Declares an option without annotations. The label is empty for a flag, and in brackets for a value that may be left out. */
    public static OptionSpec.Builder option(String names, String label, String description) {
        return OptionSpec.builder(names.split(" "))
                .type(label.isEmpty() ? boolean.class : String.class)
                .arity(label.isEmpty() ? "0" : label.startsWith("[") ? "0..1" : "1")
                .paramLabel(label.replaceAll("[\\[\\]]", ""))
                .description(description)
                .hidden(description.isEmpty());
    }

    /** Whether {@code --help} or {@code -h} is among the arguments, whatever the others are. */
    public static boolean asksForHelp(String... args) {
        return List.of(args).contains("--help") || List.of(args).contains("-h");
    }

    /** Reads a command line that has only options. */
    public static <T> T read(T command, String... args) {
        CommandSpec spec = spec(command, false);
        ParseResult given = parse(spec, typed -> unknown(spec, typed), args);
        if (!given.unmatched().isEmpty()) {
            throw new UsageException("'" + given.unmatched().getFirst() + "' is not an option; options begin with --");
        }
        if (command instanceof Checked checked) {
            checked.check(given);
        }
        return command;
    }

    /**
     * The words between the options are the result's unmatched arguments.
     *
     * @param unknown makes the message for an unknown option, which it gets without its value
     */
    public static ParseResult parse(CommandSpec spec, UnaryOperator<String> unknown, String... args) {
        spec.parser()
                .expandAtFiles(false)
                .posixClusteredShortOptionsAllowed(false)
                .endOfOptionsDelimiter("\0") // disables the delimiter: no argument can be this
                .overwrittenOptionsAllowed(true)
                .allowOptionsAsOptionParameters(true) // hasValue decides
                .unmatchedArgumentsAllowed(true);
        ParseResult given;
        try {
            given = new CommandLine(spec).parseArgs(args);
        } catch (MissingParameterException missing) {
            throw new UsageException(name((OptionSpec) missing.getMissing().getFirst()) + " is required");
        } catch (ParameterException wrong) {
            throw wrong.getCause() instanceof UsageException ours ? ours : wrong;
        }
        for (String word : given.unmatched()) {
            if (word.startsWith("-") && word.length() > 1) {
                throw new UsageException(unknown.apply(word.split("=", 2)[0]));
            }
        }
        return given;
    }

    /**
     * The command's options, with our conversions, and with their defaults in their descriptions.
     *
     * @param isFreeText whether a value may begin with {@code --}, as an SQL comment does
     */
    public static CommandSpec spec(Object command, boolean isFreeText) {
        CommandSpec spec = command instanceof CommandSpec made ? made : CommandSpec.forAnnotatedObject(command);
        for (OptionSpec option : List.copyOf(spec.options())) {
            OptionSpec.Builder ours = option.toBuilder().preprocessor((args, _, _, info) -> {
                boolean isFlag = option.arity().max() == 0;
                boolean hasValue = hasValue(spec, option, args, info, isFreeText);
                if (isFlag && hasValue) {
                    throw new UsageException(name(option) + " takes no value");
                } else if (!isFlag && !hasValue) {
                    args.push(option.fallbackValue());
                }
                return false;
            });
            if (option.converters().length == 0 && option.arity().max() > 0) {
                ours.converters(text -> convert(option, text));
            }
            String initial = shown(option.initialValue());
            if (!initial.isEmpty()) {
                ours.description(String.join(" ", option.description()) + " (" + initial + ")");
            }
            spec.remove(option).addOption(ours.build());
        }
        return spec;
    }

    /** For a preprocessor of picocli: whether the next of the arguments is the option's value. */
    @SuppressWarnings("JdkObsolete") // picocli's API uses Stack.
    public static boolean hasValue(CommandSpec spec, OptionSpec option, Stack<String> args, Map<String, Object> info,
            boolean isFreeText) {
        if ("=".equals(info.get("separator"))) {
            return true;
        }
        boolean isBare = args.isEmpty() || args.peek().startsWith("--") || spec.optionsMap().containsKey(args.peek());
        if (option.arity().max() == 0 || isBare && option.arity().min() == 0) {
            return false;
        }
        if (args.isEmpty() || isBare && !isFreeText) {
            throw new UsageException(name(option) + " needs a value");
        }
        return true;
    }

    /** The command, set up to print its help. */
    public static CommandLine help(CommandSpec spec) {
        spec.usageMessage()
                .abbreviateSynopsis(true)
                .sortOptions(false)
                .longOptionsMaxWidth(24)
                .width(Math.max(100, spec.usageMessage().width()))
                .descriptionHeading("%n");
        return new CommandLine(spec).setSeparator(" ")
                .setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF));
    }

    /**
     * Refuses options that would have no effect, rather than ignoring them.
     *
     * @param reason why, and what to do, as the end of a sentence that begins with the option
     */
    public static void demandAbsent(ParseResult given, String reason, String... names) {
        for (String name : names) {
            if (given.hasMatchedOption(name)) {
                throw new UsageException(name + " " + reason);
            }
        }
    }

    /** A whole number; {@code _} and {@code ,} between digits, and the suffixes k and m for thousand and million, are understood. */
    public static long number(String what, String text, long least, long most) {
        long number;
        try {
            number = Long.parseLong(text.replaceAll("[_,]", "")
                    .replaceFirst("(?<=\\d)[kK]$", "000")
                    .replaceFirst("(?<=\\d)[mM]$", "000000"));
        } catch (NumberFormatException malformed) {
            throw new UsageException(what + " must be a whole number, not '" + text + "'");
        }
        if (number < least || number > most) {
            throw new UsageException(what + " must be from " + least + " to " + most + ", not " + number);
        }
        return number;
    }

    /** The one of an enum's constants that the text names: {@code block-rows} for {@code BLOCK_ROWS}. */
    public static <T> T choice(String what, String text, T[] constants) {
        return Arrays.stream(constants)
                .filter(constant -> shown(constant).equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> new UsageException(what + ": there is no '" + text + "', only "
                        + Arrays.stream(constants).map(Arguments::shown).collect(Collectors.joining(", "))));
    }

    private static Object convert(OptionSpec option, String text) {
        String name = name(option);
        Class<?> type = option.type();
        Within range = option.userObject() instanceof Field field ? field.getAnnotation(Within.class) : null;
        if (range != null) {
            long number = number(name, text, range.least(), range.most());
            return type == Duration.class ? Duration.ofSeconds(number)
                    : type == long.class ? (Object) number : (Object) Math.toIntExact(number);
        }
        try {
            return type == Path.class ? Path.of(text).toAbsolutePath().normalize()
                    : type.isEnum() ? choice(name, text, type.getEnumConstants()) : text;
        } catch (InvalidPathException malformed) {
            throw new UsageException(name + " is not a path: " + malformed.getMessage());
        }
    }

    private static String name(OptionSpec option) {
        return Arrays.stream(option.names()).filter(name -> name.startsWith("--")).findFirst().orElseThrow();
    }

    /** As it would be typed; empty for what is no value. */
    private static String shown(@Nullable Object value) {
        return switch (value) {
            case null -> "";
            case Boolean _,Collection<?> _ -> "";
            case Enum<?> constant -> constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
            case Duration time -> Long.toString(time.toSeconds());
            case Number number -> number.toString().replaceFirst("000000$", "m");
            default -> value.toString();
        };
    }

    private static String unknown(CommandSpec spec, String typed) {
        List<String> all = spec.options().stream().map(option -> name(option).substring(2)).sorted().toList();
        List<String> near = NearestNames.of(typed.replaceFirst("^--?", ""), all);
        return "unknown option " + typed
                + (near.isEmpty() ? all.isEmpty() ? "" : "; there are --" + String.join(", --", all)
                        : "; did you mean --" + near.getFirst() + "?");
    }
}
