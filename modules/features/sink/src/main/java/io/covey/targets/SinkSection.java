package io.covey.targets;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.config.Secret;
import io.covey.config.SinkKeys;
import io.covey.config.TargetKeys;
import io.covey.redaction.SecretMask;
import io.covey.redaction.SettingMask;
import io.covey.rules.RuleSyntaxException;
import io.covey.rules.Template;
import io.covey.tls.CertificateException;
import io.covey.tls.CertificateFiles;
import io.covey.tls.ClientCertificate;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The section {@code sinks.NAME} or {@code sources.NAME}. Its methods take keys that are not yet bound to a name. */
record SinkSection(
        Configuration configuration, String name, String type, BiFunction<Key<?>, Template, Template> binder) {
    <T> T get(Key<T> key) {
        return configuration.get(key.named(name));
    }

    /** Returns a value as text. Secrets are not masked. */
    String text(Key<?> key) {
        return configuration.text(key.named(name));
    }

    /** Returns a mask for what a target may quote from the settings of a sink, except the password. */
    SecretMask secrets() {
        return SettingMask.forErrors(configuration.section("sinks." + name + "."));
    }

    int timeoutMillis() {
        return configuration.millis(TargetKeys.TIMEOUT.named(name));
    }

    /** Rejects the target keys that are set, except these and those that every target reads. */
    void allowOnly(Key<?>... keys) {
        List<Key<?>> allowed = new ArrayList<>(List.of(keys));
        allowed.addAll(List.of(
                TargetKeys.USER_NAME,
                TargetKeys.PASSWORD,
                TargetKeys.TIMEOUT,
                TargetKeys.BATCH_SIZE,
                TargetKeys.BATCH_BYTES));
        TargetKeys.allowOnly(configuration, name, type, allowed);
    }

    /** Checks that a key has a value. */
    void require(Key<?> key, String expected) {
        if (text(key).isEmpty()) {
            String typeKey = Configuration.entryOf(key.named(name).name()) + ".type";
            throw new ConfigurationException(key.named(name) + ": missing (" + typeKey + " is " + type + ", from "
                    + configuration.source(typeKey) + "); expected " + expected);
        }
    }

    /** Checks that a key that would have no effect is not set. */
    void forbid(Key<?> key, String condition) {
        String source = configuration.source(key.named(name));
        if (!source.equals("default") && !text(key).isEmpty()) {
            throw new ConfigurationException(
                    key.named(name) + " (from " + source + ") has no effect unless " + condition + "; remove it");
        }
    }

    /** Checks for a library that the embedded broker does not include. */
    void requireLibrary(String className, String artifact) {
        try {
            Class.forName(className, false, SinkSection.class.getClassLoader());
        } catch (ClassNotFoundException missing) {
            throw notAllowed(SinkKeys.TYPE, "another type, or " + artifact + " on the class path");
        }
    }

    ConfigurationException notAllowed(Key<?> key, String expected) {
        return notAllowed(key, text(key), expected);
    }

    ConfigurationException notAllowed(Key<?> key, String shown, String expected) {
        return configuration.notAllowed(key.named(name), shown, expected);
    }

    Template template(Key<String> key) {
        return template(key, get(key));
    }

    /** Parses a part of a key's value. */
    Template template(Key<?> key, String text) {
        try {
            return binder.apply(key, Template.parse(text));
        } catch (RuleSyntaxException e) {
            throw notAllowed(key, text, "a valid template: " + e.getMessage());
        }
    }

    /** Returns the certificate for mutual TLS, or null if none is configured. */
    @Nullable
    ClientCertificate clientCertificate() {
        return clientCertificate(TargetKeys.CERTIFICATE_FILE, TargetKeys.KEY_FILE, TargetKeys.KEY_PASSWORD);
    }

    /** Returns the certificate for mutual TLS that these keys name, or null if none is configured. */
    @Nullable
    ClientCertificate clientCertificate(Key<String> certificateFile, Key<String> keyFile, Key<Secret> keyPassword) {
        String certificate = get(certificateFile);
        String key = get(keyFile);
        if (!key.isEmpty() || !text(keyPassword).isEmpty()) {
            require(certificateFile, "the certificate that belongs to the private key");
        }
        if (certificate.isEmpty()) {
            return null;
        }
        try {
            return ClientCertificate.read(
                    new CertificateFiles(Path.of(certificate), key.isEmpty() ? null : Path.of(key), get(keyPassword)));
        } catch (CertificateException error) {
            boolean ofKey = error.isOfKeyFile() && !key.isEmpty();
            throw configuration.unusable((ofKey ? keyFile : certificateFile).named(name), error);
        }
    }
}
