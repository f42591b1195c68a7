#include "ctl/transfer/old_file.h"

#include <filesystem>
#include <fstream>
#include <optional>
#include <utility>

#include "common/text/text_encoding.h"
#include "ctl/shell/io/terminal.h"
#include "ctl/transfer/read/readers.h"

namespace quorate::ctl::transfer {
namespace {

using Content = OldFile::Content;

// Stops the parser once it knows whether the first object is one of our records.
class FirstObject final : public Events {
 public:
  Status begin_list(std::uint64_t) override {
    return is_open_ || std::exchange(is_in_list_, true) ? stop(Content::other) : Status{};
  }
  Status end_list() override { return stop(Content::none); }
  Status begin_object(std::uint64_t) override {
    return std::exchange(is_open_, true) ? stop(Content::other) : Status{};
  }
  Status end_object() override {
    if (texts_ == 0) return stop(Content::none);
    return stop(required_fields_ == 2 ? Content::records : Content::other);
  }
  Status text(std::string text, std::uint64_t) override {
    if (!is_open_) return stop(is_in_list_ ? Content::other : Content::text);
    if (++texts_ % 2 == 0 || text == "ttl") return {};
    ++required_fields_;
    const bool is_field =
        text == "key" || text == "key_base64" || text == "value" || text == "value_base64";
    return is_field ? Status{} : stop(Content::other);
  }
  Status null(std::uint64_t line) override { return text("", line); }
  void end_document() override {}

  // `parsed` is the parser's result. An export through a pipe may end within its first record.
  [[nodiscard]] Content content(const Status& parsed) const {
    if (content_) return *content_;
    if (required_fields_ > 0) return Content::records;
    return parsed ? Content::text : Content::other;
  }

 private:
  Status stop(Content content) {
    content_ = content;
    return bad_line(1, "enough is read");
  }

  bool is_in_list_ = false;
  bool is_open_ = false;
  int texts_ = 0;
  int required_fields_ = 0;
  std::optional<Content> content_;
};

constexpr std::size_t kInspectedBytes = std::size_t{64} << 10;

}  // namespace

OldFile inspect_old_file(const std::string& path) {
  if (std::error_code ignored; !std::filesystem::is_regular_file(path, ignored)) return {};
  auto file = InputFile::open(path);
  if (!file) return {.content = Content::text};
  std::string bytes(kInspectedBytes, '\0');
  std::ifstream{path, std::ios::binary}.read(bytes.data(), std::ssize(bytes));
  if (bytes.find_first_not_of('\0') == std::string::npos) return {};  // a crash can leave zeros
  if (bytes.starts_with(kFailureMark)) return {};                     // of `export >FILE`
  TextSource source{*file, [](std::size_t) { return Result<bool>{false}; }};
  const std::string start{source.peek(kInspectedBytes)};
  OldFile old{Content::settings, has_byte_order_mark(bytes),
              ('\n' + start).find("\nexport ") != std::string::npos};
  if (begins_with_settings(start)) {
    if (!old.has_export_words || start.starts_with("export ")) return old;
    (void)read_env(source, [&](Entry&& entry) {  // the word may belong to a value
      if (entry.value.find("\nexport ") != std::string::npos) old.has_export_words = false;
      return Status{};
    });
    return old;
  }
  FirstObject first;
  const Status parsed = format_from_content(start, std::nullopt) == Format::json
                            ? read_json(source, first)
                            : read_yaml(source, first, Certainty::named);
  old.content = start.empty() && parsed ? Content::none : first.content(parsed);
  return old;
}

OldSettings read_old_settings(const std::string& path, Format format) {
  static constexpr std::size_t kNamesMax = 10'000;
  auto file = InputFile::open(path);
  if (!file) return {.names = {}, .has_unreadable_lines = true};
  TextSource source{*file, [](std::size_t bytes) { return Result<bool>{bytes <= kInputBytesMax}; }};
  OldSettings old;
  const TakeEntry take = [&](Entry&& entry) {
    if (old.names.size() < kNamesMax) old.names.insert(std::move(entry.key));
    return Status{};
  };
  const Status read =
      format == Format::env ? read_env(source, take) : read_properties(source, take);
  old.has_unreadable_lines = !read || !source.status();
  return old;
}

}  // namespace quorate::ctl::transfer
