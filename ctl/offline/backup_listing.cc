#include "ctl/offline/backup_listing.h"

#include <ostream>

#include <fmt/format.h>

#include "common/text/hex.h"
#include "common/text/rfc3339.h"
#include "ctl/shell/text/json_writer.h"
#include "server/backup/catalog.h"

namespace quorate::ctl::offline {
namespace {

using backup::History;
using backup::SnapshotInfo;
using backup::Span;

// Times are rounded inwards, so that --time accepts them.
void print_span(const Span& span, std::ostream& out) {
  const Clock::Wall first = std::chrono::ceil<std::chrono::seconds>(span.first.time);
  const auto revision = span.last.revision.value();
  if (span.last.time < first && span.first.revision == span.last.revision) {
    out << fmt::format("  {}  revision {}\n", backup::local_time(span.last.time), revision);
  } else {
    out << fmt::format("  {} to {}  revisions {} to {}\n",
                       backup::local_time(std::min(first, span.last.time)),
                       backup::local_time(span.last.time), span.first.revision.value(), revision);
  }
  if (span.gap) out << "  gap: " << span.gap->why << '\n';
}

void print_other(const SnapshotInfo& file, std::ostream& out) {
  out << "  " << file.path.filename().string() << "  "
      << (file.fault.empty() ? fmt::format("revision {}", file.point.revision.value())
                             : "cannot be read: " + file.fault)
      << '\n';
}

Status print_text(const backup::Catalog& catalog, std::ostream& out) {
  for (const History& history : catalog.histories) {
    const auto spans = backup::spans_of(history);
    if (!spans) return spans.error();
    const std::size_t count = history.snapshots.size();
    out << fmt::format("{}, {} snapshot{}\n", backup::describe(history.origin), count,
                       count == 1 ? "" : "s");
    for (const Span& span : *spans) print_span(span, out);
  }
  if (!catalog.other.empty()) out << "other files\n";
  for (const SnapshotInfo& file : catalog.other) print_other(file, out);
  return {};
}

void write_point(std::string_view name, const backup::Point& point, JsonWriter& json) {
  json.key(name);
  json.begin_object();
  json.number_unless_zero("revision", point.revision.value());
  json.string_unless_empty("time", rfc3339(point.time));
  json.end_object();
}

void write_files(std::string_view name, const std::vector<SnapshotInfo>& files, JsonWriter& json) {
  json.key(name);
  json.begin_array();
  for (const SnapshotInfo& file : files) {
    json.begin_object();
    json.string_unless_empty("file", file.path.string());
    json.number_unless_zero("revision", file.point.revision.value());
    json.string_unless_empty("error", file.fault);
    json.end_object();
  }
  json.end_array();
}

Status write_history(const History& history, JsonWriter& json) {
  const auto spans = backup::spans_of(history);
  if (!spans) return spans.error();
  json.begin_object();
  json.string_unless_empty("history", history.origin.history);
  json.string_unless_empty("member", history.origin.name);
  json.string_unless_empty("cluster", to_hex(history.origin.cluster));
  write_files("snapshots", history.snapshots, json);
  json.key("spans");
  json.begin_array();
  for (const Span& span : *spans) {
    json.begin_object();
    write_point("from", span.first, json);
    write_point("to", span.last, json);
    if (span.gap) json.string_unless_empty("gap", span.gap->why);
    json.end_object();
  }
  json.end_array();
  json.end_object();
  return {};
}

Status print_json(const backup::Catalog& catalog, std::ostream& out) {
  JsonWriter json;
  json.begin_object();
  json.key("histories");
  json.begin_array();
  for (const History& history : catalog.histories) {
    if (Status written = write_history(history, json); !written) return written;
  }
  json.end_array();
  write_files("other", catalog.other, json);
  json.end_object();
  out << json.text() << '\n';
  return {};
}

}  // namespace

Status list_backups(const std::string& folder, ListingFormat format, std::ostream& out) {
  const auto catalog = backup::read_catalog(folder);
  if (!catalog) return catalog.error();
  return format == ListingFormat::json ? print_json(*catalog, out) : print_text(*catalog, out);
}

}  // namespace quorate::ctl::offline
