package io.millrace.server.initial;

import io.millrace.values.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One statement of a file.
 *
 * @param number its place in the file, from 1
 */
public record InitialStatement(String file, int number, String text) {

    private static final Pattern UP_TO_PASSWORD = Pattern.compile("(?is)\\bUSER\\b.*?\\bIDENTIFIED\\b");

    /** Identifies the statement, also when the file is changed between two starts. It is stored, so no user's password goes into it. */
    String hash() {
        Matcher login = UP_TO_PASSWORD.matcher(text);
        String hashed = login.find() ? text.substring(0, login.end()) : text;
        byte[] digest = Hashing.algorithm("SHA-256").digest(hashed.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(digest, 0, 8);
    }

    @Override
    public String toString() {
        return "statement " + number + " of " + file;
    }
}
