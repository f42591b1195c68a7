// The parsers. Each reads to the end of the text or to the first error, which names its line.
#pragma once

#include <cstdint>

#include "ctl/transfer/read/entry.h"
#include "ctl/transfer/read/events.h"
#include "ctl/transfer/read/text_source.h"

namespace quorate::ctl::transfer {

// Any number of JSON values, so also JSON lines. Comments are skipped.
Status read_json(TextSource& source, Events& events);

// Any number of documents. No scalar is converted: `no`, `007` and `1e3` stay as they were typed.
// Aliases and merge keys are resolved. If nothing has said that the text is YAML, a line that
// begins with NAME= is an error: `a=b: c` is also a line of the two formats below.
// If the text has aliases, `expanded_bytes` gets the size that it would have without them.
enum class Certainty : bool { assumed, named };
Status read_yaml(TextSource& source, Events& events, Certainty certainty,
                 std::uint64_t* expanded_bytes = nullptr);

// As java.util.Properties.load() reads it from a Reader.
Status read_properties(TextSource& source, const TakeEntry& take);

// A .env file as Docker Compose reads it, but no variable is expanded. As in a shell,
// `export A=1 B=2` sets two variables.
Status read_env(TextSource& source, const TakeEntry& take);

}  // namespace quorate::ctl::transfer
