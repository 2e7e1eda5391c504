// Answers each line of packages/foundation/values/test/java-cases.ts with the JDK's own classes.
// Arguments and results are URL-encoded.
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.*;
import java.math.*;
import java.net.*;
import java.text.*;
import java.time.*;
import java.time.format.*;
import java.util.*;
import java.util.regex.*;

public class JavaValues {
  public static void main(String[] args) throws IOException {
    Locale.setDefault(Locale.US);
    var out = new PrintWriter(System.out);
    new BufferedReader(new InputStreamReader(System.in)).lines().forEach(line -> {
      String result;
      try {
        result = String.valueOf(answer(
            Arrays.stream(line.split(" ", -1)).map(part -> URLDecoder.decode(part, UTF_8)).toArray(String[]::new)));
      } catch (Exception error) {
        result = "error";
      }
      out.println(URLEncoder.encode(result, UTF_8).replace("+", "%20"));
    });
    out.flush();
  }

  static Object answer(String[] a) throws Exception {
    switch (a[0]) {
      case "decimal": {
        var x = new BigDecimal(a[1]);
        var y = new BigDecimal(a[2]);
        int scale = Integer.parseInt(a[3]);
        var mode = RoundingMode.valueOf(a[4].replace("exact", "unnecessary").replace('-', '_').toUpperCase());
        var rounded = x.setScale(scale, mode);
        return List.of(x, x.toPlainString(), HexFormat.of().formatHex(x.unscaledValue().toByteArray()),
            x.precision(), x.toBigInteger(), x.compareTo(y), x.add(y), x.subtract(y), x.multiply(y), rounded,
            rounded.precision() <= 5, x.divide(y, scale, mode), x.remainder(y).setScale(Math.max(x.scale(), y.scale())));
      }
      case "iso": {
        var time = OffsetDateTime.parse(a[1]);
        return List.of(time.toInstant().toEpochMilli(), time.toLocalDate(), DateTimeFormatter.ISO_LOCAL_TIME.format(time));
      }
      case "zone": {
        var instant = Instant.ofEpochMilli(Long.parseLong(a[1]));
        var zone = ZoneId.of(a[2]);
        var local = LocalDateTime.ofInstant(instant, ZoneOffset.UTC).atZone(zone);
        return List.of(zone.getRules().getOffset(instant).getTotalSeconds(), local.toInstant().toEpochMilli(),
            local.withLaterOffsetAtOverlap().toInstant().toEpochMilli());
      }
      case "format":
        return DateTimeFormatter.ofPattern(a[1]).format(Instant.ofEpochMilli(Long.parseLong(a[2])).atZone(ZoneId.of(a[3])));
      case "parse":
        return ZonedDateTime.parse(a[2], DateTimeFormatter.ofPattern(a[1]).withZone(ZoneId.of(a[3]))).toInstant().toEpochMilli();
      case "simpleFormat":
        return simple(a[1], a[3]).format(new Date(Long.parseLong(a[2])));
      case "simpleParse":
        return simple(a[1], "UTC").parse(a[2]).getTime();
      case "matches":
        return Arrays.stream(a).skip(2).map(text -> Pattern.matches(a[1], text)).toList();
      case "replace":
        return Arrays.stream(a).skip(3).map(text -> text.replaceAll(a[1], a[2])).toList();
      default:
        try {
          Pattern.compile(a[1]);
          return "valid";
        } catch (PatternSyntaxException error) {
          return error.getMessage();
        }
    }
  }

  static SimpleDateFormat simple(String pattern, String zone) {
    var format = new SimpleDateFormat(pattern);
    format.setTimeZone(TimeZone.getTimeZone(ZoneId.of(zone)));
    // 1 January 1946, which is 80 years before the present of the cases.
    format.set2DigitYearStart(new Date(-757_382_400_000L));
    return format;
  }
}
