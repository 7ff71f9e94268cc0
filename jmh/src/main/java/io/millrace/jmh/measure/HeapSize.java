package io.millrace.jmh.measure;

import io.millrace.api.terminal.UsageException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;

/** The heap of a node. Its text is the JVM's spelling. */
public record HeapSize(int megabytes) {
    /** The smallest default heap that the start script chooses. Nodes that are started without the script get it. */
    public static final HeapSize SCRIPT_DEFAULT = new HeapSize(512);
    private static final Pattern TEXT = Pattern.compile("([1-9][0-9]{0,8})([mMgG]?)");
    private static final int LEAST_MB = 128;
    private static final int MOST_MB = 65_536;

    /** Reads {@code --heap}. */
    static final class Converter implements ITypeConverter<HeapSize> {
        @Override
        public HeapSize convert(String text) {
            return parse("heap", text);
        }
    }

    /**
     * Reads the JVM's spelling, such as 512m or 1g. A plain number is megabytes; a JVM would take it for bytes, of which nobody wants so few.
     *
     * @param option whose value it is, for the message
     * @throws UsageException if it is no size that a node can have
     */
    public static HeapSize parse(String option, String text) {
        Matcher matcher = TEXT.matcher(text);
        if (matcher.matches()) {
            long megabytes = Long.parseLong(matcher.group(1)) * (matcher.group(2).equalsIgnoreCase("g") ? 1024 : 1);
            if (megabytes >= LEAST_MB && megabytes <= MOST_MB) {
                return new HeapSize((int) megabytes);
            }
        }
        throw new UsageException("--" + option + " wants the size of a heap from " + LEAST_MB + "m to "
                + MOST_MB / 1024 + "g, such as 512m or 1g, not '" + text + "'");
    }

    @Override
    public String toString() {
        return megabytes + "m";
    }
}
