package io.covey.it;

/** The same with Java's own TLS, as on machines for which there is no BoringSSL. */
@BesideOthers
class JavaTlsOptionsTest extends TlsOptionsTest {}
