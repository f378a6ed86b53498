package api

import "github.com/labstack/echo/v4"

// requireLevel admits only probes and operators until the cluster has the lowest feature level at which this version serves users.
func (s *Server) requireLevel(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		if s.deps.Level == nil {
			return next(c)
		}
		if err := s.deps.Level().Served(); err != nil && !s.anyLevel[c.Path()] {
			return err
		}
		return next(c)
	}
}
