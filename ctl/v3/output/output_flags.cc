#include "ctl/v3/output/output_flags.h"

namespace quorate::ctl::v3 {

void OutputFlags::declare(FlagSet& flags) {
  flags.add("write-out,w", write_out,
            "print as simple, json, table, fields or protobuf; watch also takes ndjson");
  flags.add("hex", hex, "print keys, values and ids in hexadecimal");
}

Outcome<std::unique_ptr<Printer>> OutputFlags::printer(std::ostream& out, std::ostream& err) const {
  const auto format = parse_output_format(write_out);
  if (!format) {
    return Failure{kExitBadFeature, "unsupported output format"}.advising(
        "-w takes simple, json, table, fields or protobuf. `export --format yaml` writes keys as "
        "YAML.");
  }
  return make_printer(*format, hex ? Hex::yes : Hex::no, out, err);
}

}  // namespace quorate::ctl::v3
