package io.covey.rules.expression;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.covey.rules.value.JsonWriter;
import io.covey.rules.value.RuleException;
import io.covey.rules.value.Values;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;

/** JSON, Base64, hexadecimal, hashes and compression. */
final class EncodingFunctions {
    /** Setting up zlib allocates and clears its tables. */
    private static final int ZLIB_STEPS = 1000;

    private enum Framing {
        GZIP,
        ZLIB,
        NONE
    }

    private EncodingFunctions() {}

    static void addTo(FunctionTable table) {
        table.add("json_encode", 1, a -> JsonWriter.toBytes(a.get(0), a.budget()));
        table.add("json_decode", 1, a -> a.scope().parse(a.get(0)));
        table.add("base64_encode", 1, 3, EncodingFunctions::encodeBase64);
        table.add("base64_decode", 1, 3, EncodingFunctions::decodeBase64);
        table.add("bin2hexstr", 1, a -> HexFormat.of().withUpperCase().formatHex(slowPass(a)));
        table.add("hexstr2bin", 1, EncodingFunctions::decodeHex);
        table.add("md5", 1, a -> hash("MD5", a));
        table.add("sha", 1, a -> hash("SHA-1", a));
        table.add("sha256", 1, a -> hash("SHA-256", a));
        table.add("gzip", 1, a -> compress(Framing.GZIP, a));
        table.add("gunzip", 1, a -> decompress(Framing.GZIP, a));
        table.add("zip", 1, a -> compress(Framing.NONE, a));
        table.add("unzip", 1, a -> decompress(Framing.NONE, a));
        table.add("zip_compress", 1, a -> compress(Framing.ZLIB, a));
        table.add("zip_uncompress", 1, a -> decompress(Framing.ZLIB, a));
    }

    /** Returns the first argument, for a function that takes several times as long as a copy. */
    private static byte[] slowPass(Arguments a) {
        byte[] bytes = a.bytes(0);
        a.budget().chargeBytes(3L * bytes.length);
        return bytes;
    }

    private static boolean hasOption(String option, Arguments a) {
        boolean found = false;
        for (int i = 1; i < a.count(); i++) {
            found |= a.option(i, "urlsafe", "no_padding").equals(option);
        }
        return found;
    }

    private static String encodeBase64(Arguments a) {
        Base64.Encoder encoder = hasOption("urlsafe", a) ? Base64.getUrlEncoder() : Base64.getEncoder();
        return (hasOption("no_padding", a) ? encoder.withoutPadding() : encoder).encodeToString(a.bytes(0));
    }

    /** Ignores white space, such as the line breaks of MIME, but no other character. */
    private static byte[] decodeBase64(Arguments a) {
        Base64.Decoder decoder = hasOption("urlsafe", a) ? Base64.getUrlDecoder() : Base64.getDecoder();
        String text = new String(slowPass(a), ISO_8859_1);
        try {
            return decoder.decode(
                    text.replace("\n", "").replace("\r", "").replace(" ", "").replace("\t", ""));
        } catch (IllegalArgumentException e) {
            throw Values.expected("Base64", a.get(0));
        }
    }

    private static byte[] decodeHex(Arguments a) {
        String text = new String(slowPass(a), ISO_8859_1);
        try {
            return HexFormat.of().parseHex(text.length() % 2 == 0 ? text : "0" + text);
        } catch (IllegalArgumentException e) {
            throw Values.expected("hexadecimal digits", a.get(0));
        }
    }

    private static String hash(String algorithm, Arguments a) {
        a.budget().charge(16);
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance(algorithm).digest(slowPass(a)));
        } catch (NoSuchAlgorithmException e) {
            throw RuleException.invalid("this JVM does not provide " + algorithm);
        }
    }

    private static byte[] compress(Framing framing, Arguments a) {
        byte[] data = a.bytes(0);
        a.budget().charge(ZLIB_STEPS + 2L * data.length);
        ByteArrayOutputStream result = new ByteArrayOutputStream();
        Deflater deflater = new Deflater(Deflater.DEFAULT_COMPRESSION, framing != Framing.ZLIB);
        try (OutputStream out =
                framing == Framing.GZIP ? new GZIPOutputStream(result) : new DeflaterOutputStream(result, deflater)) {
            out.write(data);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            deflater.end();
        }
        return result.toByteArray();
    }

    /** Charges for the output while it grows, which stops a decompression bomb. */
    private static byte[] decompress(Framing framing, Arguments a) {
        byte[] data = a.bytes(0);
        a.budget().charge(ZLIB_STEPS + (long) data.length);
        ByteArrayOutputStream result = new ByteArrayOutputStream();
        Inflater inflater = new Inflater(framing != Framing.ZLIB);
        InputStream source = new ByteArrayInputStream(data);
        try (InputStream in =
                framing == Framing.GZIP ? new GZIPInputStream(source) : new InflaterInputStream(source, inflater)) {
            byte[] buffer = new byte[4096];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                a.budget().chargeBytes(2L * count);
                result.write(buffer, 0, count);
            }
            if (inflater.needsDictionary()) {
                throw RuleException.invalid("the compressed data needs a dictionary");
            }
        } catch (IOException e) {
            throw RuleException.invalid("the compressed data is invalid or incomplete");
        } finally {
            inflater.end();
        }
        return result.toByteArray();
    }
}
