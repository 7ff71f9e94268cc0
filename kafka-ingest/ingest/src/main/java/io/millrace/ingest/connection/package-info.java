/**
 * Connections to brokers that many tables share.
 *
 * <p>A broker answers the requests of a connection one after the other. So a connection here carries one request at a time, and a request
 * that finds none free gets a new one. A slow group or topic then delays only its own table.
 *
 * <p>TLS, SASL and the encoding of requests are those of Kafka's client library.
 */
@NullMarked
package io.millrace.ingest.connection;

import org.jspecify.annotations.NullMarked;
