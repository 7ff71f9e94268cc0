package io.millrace.clustertests.mirror;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** A file of statements in phases, and the answers to the questions that they raise. */
record Workload(Map<String, String> phases, Map<String, String> answers) {
    static Workload read(String name) throws IOException {
        try (InputStream file = Objects.requireNonNull(Workload.class.getResourceAsStream("/mirror/" + name))) {
            Map<String, String> phases = new LinkedHashMap<>();
            Map<String, String> answers = new HashMap<>();
            String phase = "";
            for (String line : new String(file.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
                String[] words = line.split(" ", 4);
                if (line.startsWith("-- phase ")) {
                    phase = words[2];
                } else if (line.startsWith("-- answer ")) {
                    answers.put(words[2], words[3]);
                } else if (!phase.isEmpty()) {
                    phases.merge(phase, line + "\n", String::concat);
                }
            }
            return new Workload(phases, answers);
        }
    }

    String phase(String name) {
        return Objects.requireNonNull(phases.get(name), name);
    }
}
