// The parsers. Each reads to the end of the text or to the first error, which names its line.
#pragma once

#include "ctl/transfer/entry_builder.h"
#include "ctl/transfer/text_source.h"

namespace quorate::ctl::transfer {

// Any number of JSON values, so also JSON lines. Comments are skipped.
Status read_json(TextSource& source, EntryBuilder& builder);

// Any number of documents. No scalar is converted: `no`, `007` and `1e3` stay as they were typed.
Status read_yaml(TextSource& source, EntryBuilder& builder);

}  // namespace quorate::ctl::transfer
