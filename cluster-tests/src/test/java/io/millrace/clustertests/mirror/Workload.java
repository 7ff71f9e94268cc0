package io.millrace.clustertests.mirror;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A file of statements in phases, and the answers to the questions that they raise. */
record Workload(Map<String, String> phases, Map<String, String> answers, List<String> lines) {
    static Workload read(String name) throws IOException {
        try (InputStream file = Objects.requireNonNull(Workload.class.getResourceAsStream("/mirror/" + name))) {
            Map<String, String> phases = new LinkedHashMap<>();
            Map<String, String> answers = new HashMap<>();
            String phase = "";
            List<String> lines = new String(file.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
            for (String line : lines) {
                String[] words = line.split(" ", 4);
                if (line.startsWith("-- phase ")) {
                    phase = words[2];
                } else if (line.startsWith("-- answer ")) {
                    answers.put(words[2], words[3]);
                } else if (!phase.isEmpty()) {
                    phases.merge(phase, line + "\n", String::concat);
                }
            }
            return new Workload(phases, answers, lines);
        }
    }

    /** Returns the rest of each line that begins with this mark. */
    List<String> marked(String mark) {
        return lines.stream()
                .filter(line -> line.startsWith("-- " + mark + " "))
                .map(line -> line.split(" ", 3)[2])
                .toList();
    }

    String phase(String name) {
        return Objects.requireNonNull(phases.get(name), name);
    }
}
