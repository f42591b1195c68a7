// The output formats. A command supplies a Report, and the format chooses its part of it. Keys have
// methods of their own, because many commands print them, and they may not fit in memory.
#pragma once

#include <cstdint>
#include <functional>
#include <iosfwd>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ctl/shell/failure.h"
#include "ctl/shell/text/table.h"
#include "proto/rpc.pb.h"

namespace quorate::ctl::v3 {

namespace pb = etcdserverpb;
class Fields;

enum class OutputFormat : std::uint8_t { simple, fields, json, protobuf, table };
[[nodiscard]] std::optional<OutputFormat> parse_output_format(std::string_view name);

// The result of a command. A format refuses a report that lacks its part.
struct Report {
  const google::protobuf::Message* message = nullptr;  // for protobuf and json
  std::optional<std::string> text{};                   // for simple: whole lines
  std::optional<Table> table{};                        // for table, and for simple without `text`
  std::optional<std::string> json{};                   // replaces the JSON of `message`
  std::function<void(Fields&)> fields{};
};

// The place of a page in one response. Requires: only the first page has `header` and `deleted`,
// and only the last has `more` and `count`. Ensures: the output is that of the whole response.
struct PagePlace {
  bool is_first = true;
  bool is_last = true;
};

enum class Hex : bool { no, yes };

// By itself, a Printer treats keys as any other message. That suits protobuf, and table, which
// refuses them.
class Printer {
 public:
  Printer(OutputFormat format, Hex hex, std::ostream& out)
      : hex_{hex}, out_{out}, format_{format} {}
  virtual ~Printer() = default;

  [[nodiscard]] OutputFormat format() const { return format_; }
  Outcome<> print(const Report& report);

  virtual void show_values_only() {}  // simple: leaves out the keys
  // Says which responses of the next get or transaction are the result of `get --count-only`.
  virtual void show_counts(const std::vector<bool>&) {}

  Outcome<> del(const pb::DeleteRangeResponse& response) { return del_page(response, {}); }
  Outcome<> get(const pb::RangeResponse& response) { return get_page(response, {}); }
  virtual Outcome<> del_page(const pb::DeleteRangeResponse& page, PagePlace place);
  virtual Outcome<> get_page(const pb::RangeResponse& page, PagePlace place);
  virtual Outcome<> put(const pb::PutResponse& response) { return print({&response}); }
  virtual Outcome<> txn(const pb::TxnResponse& response) { return print({&response}); }
  virtual Outcome<> watch(const pb::WatchResponse& response);

 protected:
  const Hex hex_;
  std::ostream& out_;

 private:
  const OutputFormat format_;
};

// `out` and `err` must outlive the printer. Only warnings about Kubernetes objects go to `err`.
[[nodiscard]] std::unique_ptr<Printer> make_printer(OutputFormat format, Hex hex, std::ostream& out,
                                                    std::ostream& err);

}  // namespace quorate::ctl::v3
