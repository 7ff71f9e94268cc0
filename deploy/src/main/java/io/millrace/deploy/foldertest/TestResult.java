package io.millrace.deploy.foldertest;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;

/**
 * The outcome of one file of queries.
 *
 * @param failure what differs, or the error; empty if the test has passed
 */
record TestResult(String name, Duration time, String failure) {
    private static final int SHOWN_LINES = 20;

    boolean hasPassed() {
        return failure.isEmpty();
    }

    /** Returns the lines that only one of two answers has, with {@code -} before the stored ones. If there is none, the order differs. */
    static String differences(String stored, String actual) {
        List<String> lines = new ArrayList<>();
        lines.addAll(marked("- ", stored, actual));
        lines.addAll(marked("+ ", actual, stored));
        return lines.isEmpty() ? "The answer has the stored rows in another order. Give the query an ORDER BY."
                : stored.lines().findFirst().map(head -> "  " + head + "\n").orElse("") + String.join("\n", lines);
    }

    private static List<String> marked(String mark, String text, String other) {
        Map<String, Long> unmatched = other.lines()
                .collect(Collectors.groupingBy(line -> line, HashMap::new, Collectors.counting()));
        List<String> own = new ArrayList<>();
        for (String line : text.lines().toList()) {
            if (unmatched.merge(line, -1L, Long::sum) < 0) {
                own.add(mark + line);
            }
        }
        return own.size() <= SHOWN_LINES ? own
                : Stream.concat(own.stream().limit(SHOWN_LINES),
                        Stream.of(mark + "… and " + (own.size() - SHOWN_LINES) + " more lines")).toList();
    }

    /** Writes the results as JUnit's XML, which CI systems show. */
    static void writeReport(Path file, String suite, List<TestResult> results) throws IOException {
        Files.createDirectories(Objects.requireNonNull(file.toAbsolutePath().getParent()));
        try (Writer out = Files.newBufferedWriter(file)) {
            XMLStreamWriter xml = XMLOutputFactory.newDefaultFactory().createXMLStreamWriter(out);
            xml.writeStartDocument("UTF-8", "1.0");
            xml.writeStartElement("testsuite");
            xml.writeAttribute("name", legal(suite));
            xml.writeAttribute("tests", Integer.toString(results.size()));
            xml.writeAttribute("failures",
                    Long.toString(results.stream().filter(result -> !result.hasPassed()).count()));
            xml.writeAttribute("errors", "0");
            xml.writeAttribute("time",
                    seconds(results.stream().map(TestResult::time).reduce(Duration.ZERO, Duration::plus)));
            for (TestResult result : results) {
                xml.writeCharacters("\n");
                xml.writeStartElement("testcase");
                xml.writeAttribute("classname", legal(suite));
                xml.writeAttribute("name", legal(result.name));
                xml.writeAttribute("time", seconds(result.time));
                if (!result.hasPassed()) {
                    xml.writeStartElement("failure");
                    xml.writeAttribute("message", legal(result.failure.lines().findFirst().orElse("")));
                    xml.writeCharacters(legal(result.failure));
                    xml.writeEndElement();
                }
                xml.writeEndElement();
            }
            xml.writeEndDocument();
            xml.flush();
        } catch (XMLStreamException e) {
            throw new IOException(file + " cannot be written", e);
        }
    }

    /** XML cannot hold most control characters, not even escaped. */
    private static String legal(String text) {
        return text.replaceAll("[\\p{Cc}\\uFFFE\\uFFFF&&[^\\n\\t]]", "?");
    }

    private static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.3f", time.toMillis() / 1000.0);
    }
}
