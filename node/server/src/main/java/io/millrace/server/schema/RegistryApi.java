package io.millrace.server.schema;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.coordination.tls.TlsException;
import io.millrace.server.schema.RegistryFailure.Kind;
import io.millrace.values.text.RegisteredSchema;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The REST API of Confluent's Schema Registry, without cache or retries. Any thread. */
record RegistryApi(RegistryHttp http, RegistryAddress address, RegistryLimits limits) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String MEDIA_TYPE = "application/vnd.schemaregistry.v1+json";
    private static final String BY_ID = "/schemas/ids/";
    /** A 404 without this code comes from a proxy or a wrong path, and says nothing about the schema. */
    private static final int SCHEMA_NOT_FOUND = 40403;
    private static final int MAX_REFERENCES = 500;
    private static final int MAX_REFERENCED_CHARS = 4 << 20;
    private static final int SHOWN_CHARS = 500;

    RegisteredSchema fetch(int id) throws RegistryFailure {
        JsonNode answer = get(BY_ID + id);
        Map<String, String> references = new LinkedHashMap<>();
        addReferences(answer, new HashSet<>(), references);
        return new RegisteredSchema(answer.path("schemaType").asText("AVRO"), answer.path("schema").asText(),
                references);
    }

    private void addReferences(JsonNode schema, Set<String> seen, Map<String, String> texts) throws RegistryFailure {
        for (JsonNode reference : schema.path("references")) {
            String name = reference.path("name").asText();
            if (!seen.add(name)) {
                continue;
            }
            // A version that was deleted softly still describes old messages.
            JsonNode answer = get(versionsOf(reference.path("subject").asText()) + "/"
                    + reference.path("version").asInt() + "?deleted=true");
            String text = answer.path("schema").asText();
            texts.put(name, text);
            if (seen.size() > MAX_REFERENCES
                    || texts.values().stream().mapToLong(String::length).sum() > MAX_REFERENCED_CHARS) {
                throw failure(Kind.REFUSED,
                        "has a schema with more than " + MAX_REFERENCES + " references, or more than 4 MiB of them");
            }
            addReferences(answer, seen, texts);
            texts.remove(name); // moves it behind its own references
            texts.put(name, text);
        }
    }

    int register(String subject, String type, String text) throws RegistryFailure {
        ObjectNode body = JSON.createObjectNode().put("schema", text);
        if (!type.equals("AVRO")) {
            body.put("schemaType", type); // old registries do not know this key
        }
        JsonNode id = send(versionsOf(subject), HttpRequest.newBuilder()
                .header("Content-Type", MEDIA_TYPE)
                .POST(HttpRequest.BodyPublishers.ofString(body.toString()))).path("id");
        if (!id.isInt()) {
            throw failure(Kind.REFUSED, "gave no id for the subject " + subject);
        }
        return id.intValue();
    }

    private static String versionsOf(String subject) {
        return "/subjects/" + URLEncoder.encode(subject, StandardCharsets.UTF_8).replace("+", "%20") + "/versions";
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
        if (!address.authorization().isEmpty()) {
            request.header("Authorization", address.authorization());
        }
        try {
            return read(path, http.send(request.build(), limits));
        } catch (IOException | UncheckedIOException | TlsException e) {
            throw failure(Kind.AWAY,
                    "cannot be reached: " + Objects.requireNonNullElse(e.getMessage(), "no connection"));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw failure(Kind.REFUSED, "had not answered when the request was stopped");
        }
    }

    private JsonNode read(String path, HttpResponse<String> response) throws RegistryFailure {
        int status = response.statusCode();
        Kind kind = status >= 500 || status == 408 || status == 429 ? Kind.AWAY : Kind.REFUSED;
        String answered = "answered " + path + " with HTTP " + status;
        JsonNode body;
        try {
            body = JSON.readTree(response.body());
        } catch (JsonProcessingException _) {
            throw failure(kind, answered + " and no JSON");
        }
        if (status / 100 == 2) {
            return body;
        }
        boolean isUnknown = status == 404 && body.path("error_code").asInt() == SCHEMA_NOT_FOUND
                && path.startsWith(BY_ID);
        String why = body.path("message").asText("no reason given");
        throw failure(isUnknown ? Kind.UNKNOWN_SCHEMA : kind,
                answered + ": " + why.substring(0, Math.min(why.length(), SHOWN_CHARS)));
    }

    private RegistryFailure failure(Kind kind, String what) {
        return new RegistryFailure(kind, "The schema registry " + address + " " + what);
    }
}
