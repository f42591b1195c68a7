#include "server/data/read_area.h"

#include <string>

#include "common/boltfile/cursor.h"
#include "server/store/schema.h"

namespace quorate::data {
namespace {

Error damaged_area(const Error& found) {
  return {Code::data_loss, "the snapshot is damaged: " + found.message};
}

}  // namespace

Status read_area(const boltfile::File& file, replica::Area area,
                 FunctionRef<void(replica::AreaChange)> take) {
  const auto bucket = file.bucket(store::table_name(area));
  if (!bucket) return damaged_area(bucket.error());
  if (!*bucket) return {};  // of a version that did not have it
  auto cursor = (*bucket)->cursor();
  for (;;) {
    const auto pair = cursor.next();
    if (!pair) return damaged_area(pair.error());
    if (!*pair) return {};
    const std::string_view key = (*pair)->key;
    const bool is_of_keys = key == "scheduledCompactRev" || key == "finishedCompactRev";
    if (area == replica::Area::meta && !is_of_keys) continue;
    take({area, std::string{key}, std::string{(*pair)->value}});
  }
}

}  // namespace quorate::data
