package io.millrace.server.formatschema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.coordination.tls.TlsException;
import io.millrace.server.formatschema.RegistryFailure.Kind;
import io.millrace.server.outbound.RareRequests;
import io.millrace.values.text.RegisteredSchema;
import io.millrace.values.text.SchemaId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The REST API of Confluent's Schema Registry, without cache or retries. Any thread. */
record RegistryApi(RareRequests http, RegistryAddress address, RegistryLimits limits, BearerTokens tokens) {
    /** A tree of empty objects takes many times the memory of its text. */
    static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder().maxTokenCount(100_000).build())
            .build());
    private static final String MEDIA_TYPE = "application/vnd.schemaregistry.v1+json";
    private static final String BY_ID = "/schemas/ids/";
    private static final String BY_GUID = "/schemas/guids/";
    /** A 404 without this code comes from a proxy or a wrong path, and says nothing about the schema. */
    private static final int SCHEMA_NOT_FOUND = 40403;
    private static final int MAX_REFERENCES = 500;
    private static final int MAX_REFERENCED_CHARS = 4 << 20;
    private static final int MAX_NAME_CHARS = 2048;
    private static final int SHOWN_CHARS = 500;
    /** The start of a subject that is not in the default context. */
    private static final Pattern CONTEXT = Pattern.compile(":\\.[^:]*:");

    /** @param subject with its context */
    private record Reference(String name, String subject, int version) {}

    private record Version(String text, List<Reference> references) {}

    RegisteredSchema fetch(SchemaId id) throws RegistryFailure {
        JsonNode answer = switch (id) {
            case SchemaId.Numbered numbered -> byNumber(numbered);
            case SchemaId.Guid guid -> byGuid(guid);
        };
        String context = contextOf(name(answer, "subject"));
        if (context.isEmpty() && id instanceof SchemaId.Guid guid && !answer.path("references").isEmpty()) {
            context = contextOf(guid);
        }
        Map<String, String> references = new LinkedHashMap<>();
        Version root = versionIn(answer, context);
        addReferences(root, references);
        String type = name(answer, "schemaType");
        return new RegisteredSchema(type.isEmpty() ? "AVRO" : type, root.text(), references);
    }

    /** Only with a subject does a registry look beyond its default context. */
    private JsonNode byNumber(SchemaId.Numbered id) throws RegistryFailure {
        if (!id.topic().isEmpty()) {
            try {
                return get(BY_ID + id.number() + "?subject=" + encoded(id.topic() + "-value"));
            } catch (RegistryFailure e) {
                // Producers may name subjects otherwise, and the node may have no right to this one.
                if (e.kind() != Kind.REFUSED || !e.isAboutPath()) {
                    throw e;
                }
            }
        }
        return get(BY_ID + id.number());
    }

    /** Any broken message may look as if it had a GUID. It must not wait for ever at a registry that is too old for them. */
    private JsonNode byGuid(SchemaId.Guid id) throws RegistryFailure {
        try {
            return get(BY_GUID + id.value());
        } catch (RegistryFailure e) {
            if (e.kind() == Kind.REFUSED && e.isAboutPath() && e.status() != 403 && knowsNumbers()) {
                throw new RegistryFailure(Kind.UNKNOWN_SCHEMA, e.getMessage() + ". It seems to have no schema GUIDs");
            }
            throw e;
        }
    }

    private boolean knowsNumbers() throws RegistryFailure {
        try {
            var _ = get(BY_ID + Integer.MAX_VALUE);
            return true;
        } catch (RegistryFailure e) {
            if (e.kind() == Kind.AWAY) {
                throw e;
            }
            return e.kind() == Kind.UNKNOWN_SCHEMA;
        }
    }

    /** The answer for a GUID names no subject. The registry itself prefers the default context. */
    private String contextOf(SchemaId.Guid id) throws RegistryFailure {
        List<String> contexts = new ArrayList<>();
        try {
            for (JsonNode place : send(BY_GUID + id.value() + "/ids", HttpRequest.newBuilder())) {
                contexts.add(name(place, "context"));
            }
        } catch (RegistryFailure e) {
            if (!e.isAboutPath()) {
                throw e;
            }
        }
        return contexts.isEmpty() || contexts.contains(".") ? "" : contextOf(":" + contexts.getFirst() + ":");
    }

    private static String contextOf(String subject) {
        Matcher context = CONTEXT.matcher(subject);
        return context.lookingAt() ? context.group() : "";
    }

    /** A reference that names no context means that of the schema which has it. */
    private Version versionIn(JsonNode answer, String context) throws RegistryFailure {
        List<Reference> references = new ArrayList<>();
        for (JsonNode reference : answer.path("references")) {
            String subject = name(reference, "subject");
            references.add(new Reference(name(reference, "name"),
                    contextOf(subject).isEmpty() ? context + subject : subject, reference.path("version").asInt()));
        }
        return new Version(answer.path("schema").asText(), references);
    }

    private String name(JsonNode parent, String key) throws RegistryFailure {
        String name = parent.path(key).asText("");
        if (name.length() > MAX_NAME_CHARS) {
            throw failure(Kind.REFUSED, "sent a " + key + " of more than " + MAX_NAME_CHARS + " characters");
        }
        return name;
    }

    /** Depth first, so that each text comes after those that it needs. */
    private void addReferences(Version root, Map<String, String> texts) throws RegistryFailure {
        Deque<Reference> wanted = new ArrayDeque<>(root.references());
        Set<Reference> opened = Collections.newSetFromMap(new IdentityHashMap<>());
        long chars = 0;
        while (!wanted.isEmpty()) {
            Reference next = wanted.removeFirst();
            if (opened.contains(next)) {
                texts.put(next.name(), Objects.requireNonNull(texts.remove(next.name())));
            } else if (!texts.containsKey(next.name())) {
                Version found = versionIn(versionOf(next), contextOf(next.subject()));
                texts.put(next.name(), found.text());
                opened.add(next);
                wanted.addFirst(next);
                found.references().reversed().forEach(wanted::addFirst);
                chars += found.text().length() + found.references()
                        .stream()
                        .mapToLong(each -> 64L + each.name().length() + each.subject().length())
                        .sum();
                if (texts.size() > MAX_REFERENCES || chars > MAX_REFERENCED_CHARS) {
                    throw failure(Kind.REFUSED,
                            "has a schema with more than " + MAX_REFERENCES
                                    + " references, or more than 4 MiB of them");
                }
            }
        }
    }

    /** What a schema refers to was registered before it. If that is missing, the registry lags, and no message is to blame. */
    private JsonNode versionOf(Reference reference) throws RegistryFailure {
        try {
            // A version that was deleted softly still describes old messages.
            return get(versionsOf(reference.subject()) + "/" + reference.version() + "?deleted=true");
        } catch (RegistryFailure e) {
            throw e.status() == 404 ? new RegistryFailure(Kind.AWAY, String.valueOf(e.getMessage())) : e;
        }
    }

    OptionalInt latestId(String subject) throws RegistryFailure {
        JsonNode id;
        try {
            id = get(versionsOf(subject) + "/latest").path("id");
        } catch (RegistryFailure e) {
            if (e.status() == 404) {
                return OptionalInt.empty();
            }
            throw e;
        }
        return OptionalInt.of(idIn(id, subject));
    }

    private int idIn(JsonNode id, String subject) throws RegistryFailure {
        if (!id.isInt()) {
            throw failure(Kind.REFUSED, "gave no id for the subject " + subject);
        }
        return id.intValue();
    }

    int register(String subject, String type, String text) throws RegistryFailure {
        ObjectNode body = JSON.createObjectNode().put("schema", text);
        if (!type.equals("AVRO")) {
            body.put("schemaType", type); // old registries do not know this key
        }
        JsonNode id = send(versionsOf(subject), HttpRequest.newBuilder()
                .header("Content-Type", MEDIA_TYPE)
                .POST(HttpRequest.BodyPublishers.ofString(body.toString()))).path("id");
        return idIn(id, subject);
    }

    private static String versionsOf(String subject) {
        return "/subjects/" + encoded(subject) + "/versions";
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private JsonNode get(String path) throws RegistryFailure {
        JsonNode answer = send(path, HttpRequest.newBuilder());
        if (!answer.path("schema").isTextual()) {
            throw failure(Kind.REFUSED, "answered " + path + " without a schema. Check the URL");
        }
        return answer;
    }

    private JsonNode send(String path, HttpRequest.Builder request) throws RegistryFailure {
        request.uri(URI.create(address.base() + path)).header("Accept", MEDIA_TYPE + ", application/json");
        try {
            Map<String, String> login = address.authorization().isEmpty() ? tokens.headers(address, limits)
                    : Map.of("Authorization", address.authorization());
            login.forEach(request::header);
            HttpResponse<String> response = http.send(request.build(), limits.connect(), limits.request());
            boolean mayRenew = response.statusCode() == 401 && address.authorization().isEmpty()
                    && tokens.forget(address);
            return read(path, response, login.getOrDefault("Authorization", ""), mayRenew);
        } catch (IOException | UncheckedIOException | TlsException e) {
            throw failure(Kind.AWAY,
                    "cannot be reached: " + Objects.requireNonNullElse(e.getMessage(), "no connection"));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw failure(Kind.REFUSED, "had not answered when the request was stopped");
        }
    }

    private JsonNode read(String path, HttpResponse<String> response, String authorization, boolean mayRenew)
            throws RegistryFailure {
        int status = response.statusCode();
        Kind kind = status >= 500 || status == 408 || status == 429 || mayRenew ? Kind.AWAY : Kind.REFUSED;
        String answered = "answered " + path + " with HTTP " + status;
        JsonNode body;
        try {
            body = JSON.readTree(response.body());
        } catch (JsonProcessingException _) {
            throw failure(kind, status, answered + " and no JSON, or too much of it");
        }
        if (status / 100 == 2) {
            return body;
        }
        boolean isUnknown = status == 404 && body.path("error_code").asInt() == SCHEMA_NOT_FOUND
                && path.startsWith("/schemas/");
        String why = body.path("message").asText("no reason given");
        if (!authorization.isEmpty()) { // some servers repeat what they refuse
            why = why.replace(authorization.substring(authorization.indexOf(' ') + 1), "[HIDDEN]");
        }
        throw failure(isUnknown ? Kind.UNKNOWN_SCHEMA : kind, status,
                answered + ": " + why.substring(0, Math.min(why.length(), SHOWN_CHARS)));
    }

    private RegistryFailure failure(Kind kind, String what) {
        return failure(kind, 0, what);
    }

    private RegistryFailure failure(Kind kind, int status, String what) {
        return new RegistryFailure(kind, status, "The schema registry " + address + " " + what);
    }
}
